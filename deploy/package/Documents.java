import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.cli.CompletionCommand;
import io.skep.cli.Main;
import io.skep.daemon.DaemonMain;
import picocli.CommandLine;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/** Writes completion, the sources of manual pages and licences. Arguments: target, share. */
void main(String[] arguments) throws IOException {
  Path target = Path.of(arguments[0]);
  Path share = Path.of(arguments[1]);
  CommandLine skep = Main.commandLine();
  DaemonMain.commandLine().getSubcommands().forEach(skep::addSubcommand);
  ManPageGenerator.generateManPage(
      share.resolve("man/man1").toFile(), null, new boolean[0], true, skep.getCommandSpec());
  Files.writeString(
      Files.createDirectories(share.resolve("bash-completion/completions")).resolve("skep"),
      CompletionCommand.script("bash", skep));
  Files.writeString(
      Files.createDirectories(share.resolve("zsh/vendor-completions")).resolve("_skep"),
      CompletionCommand.script("zsh", skep));
  licenses(target, Files.createDirectories(share.resolve("doc/skep/licenses")));
}

/** Fails if a library comes without the text of any licence. */
void licenses(Path target, Path folder) throws IOException {
  SortedSet<String> index = new TreeSet<>();
  for (JsonNode library :
      new ObjectMapper().readTree(target.resolve("bom.json").toFile()).path("components")) {
    String name = library.path("name").asText() + "-" + library.path("version").asText();
    boolean hasText =
        copyNotices(target.resolve("lib/" + name + ".jar"), folder.resolve(name + ".txt"));
    List<String> ids = new ArrayList<>();
    for (JsonNode license : library.findValues("license")) {
      ids.add(license.path("id").asText(license.path("name").asText()));
      if (license.has("text")) {
        Files.write(
            folder.resolve(ids.getLast() + ".txt"),
            Base64.getDecoder().decode(license.at("/text/content").asText()));
        hasText = true;
      }
    }
    if (library.path("group").asText().equals("org.bouncycastle")) {
      Files.writeString(folder.resolve(name + ".txt"), org.bouncycastle.LICENSE.licenseText);
    } else if (!hasText) {
      throw new IOException(name + " has no text for its licences " + ids);
    }
    index.add(name + ": " + String.join(" or ", ids));
  }
  Files.write(folder.resolve("INDEX"), index);
}

/** Returns whether the jar has any. */
boolean copyNotices(Path jar, Path to) throws IOException {
  ByteArrayOutputStream texts = new ByteArrayOutputStream();
  try (ZipFile zip = new ZipFile(jar.toFile())) {
    for (ZipEntry entry : Collections.list(zip.entries())) {
      if (entry.getName().matches("(?i).*(licen[sc]e|notice|copying).*(?<!\\.class|/)")) {
        texts.write(("\n== " + entry.getName() + "\n").getBytes(StandardCharsets.UTF_8));
        zip.getInputStream(entry).transferTo(texts);
      }
    }
  }
  if (texts.size() > 0) {
    Files.write(to, texts.toByteArray());
  }
  return texts.size() > 0;
}
