package io.skep.cli.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.Arguments;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.NameHints;
import io.skep.cli.output.Terminal;
import io.skep.model.UrlText;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep run}: runs a one-off task of a service, and relays its I/O and exit code. */
@Command(
    name = "run",
    customSynopsis = "skep run [OPTIONS] SERVICE -- COMMAND [ARGUMENT...]",
    description = {
      "Run a command once, in a new task with a service's image, secrets, volumes and networks.",
      "Ends with the command's exit code, or with 125 if Skep could not run it to its end."
    })
public final class RunCommand implements Callable<Integer> {
  private static final int EXIT_NOT_RUN = 125;
  private static final int EXIT_BROKEN_PIPE = 141;

  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      paramLabel = "SERVICE",
      description = "a service's name or ID, or one of its slots, such as db.2")
  String service = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "the command and its arguments, after --")
  List<String> command = new ArrayList<>();

  @Option(
      names = {"-e", "--env"},
      paramLabel = "NAME[=VALUE]",
      description = "set a variable, which is stored with the task; may be repeated")
  List<String> variables = new ArrayList<>();

  @Option(
      names = {"-u", "--user"},
      paramLabel = "USER[:GROUP]",
      description = "run as this user")
  String user = "";

  @Option(
      names = {"-w", "--workdir"},
      paramLabel = "DIR",
      description = "run in this directory")
  String directory = "";

  @Option(names = "--node", paramLabel = "NODE", description = "run on this node")
  String node = "";

  @Option(
      names = {"-t", "--tty"},
      description = "use a terminal (default: if input and output are one)")
  boolean tty;

  @Option(
      names = {"-T", "--no-tty"},
      description = "use no terminal")
  boolean noTty;

  @Option(
      names = {"-i", "--interactive"},
      description = "pass on the input, which is the default")
  boolean interactive;

  @Option(
      names = {"-n", "--no-stdin"},
      description = "do not read the input")
  boolean noInput;

  @Option(
      names = {"-d", "--detach"},
      description = "print the container's name, and let the command go on")
  boolean detach;

  @Option(
      names = "--with-entrypoint",
      description = "pass the command to the entrypoint instead of replacing that")
  boolean withEntrypoint;

  @Option(names = "--no-init", description = "run the command as process 1")
  boolean noInit;

  private final LocalTerminal terminal = new LocalTerminal();
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();
  private final OutputStream out = new FileOutputStream(FileDescriptor.out);
  private final OutputStream err = new FileOutputStream(FileDescriptor.err);
  private JsonNode createdEvent = PlainJson.MAPPER.createObjectNode();

  @Override
  public Integer call() {
    validateArguments();
    noInput |= detach;
    tty |= !noTty && !noInput && !options.json && Terminal.isAttached();
    // controlApi has no timeout, because sending input blocks until the command reads it.
    try (ApiClient api = options.connect();
        ApiClient controlApi = options.streamingClient()) {
      inBackground(() -> follow(api, controlApi));
      return exit.join();
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof CommandFailed failed)) {
        throw e;
      }
      printNotice(NameHints.messageWithHint(failed, options)); // suggests similar names
      return EXIT_NOT_RUN;
    } finally {
      terminal.restore();
    }
  }

  /** Rejects conflicting options, and {@code skep run web ls -d}, where -d would go to skep. */
  private void validateArguments() {
    List<String> all = spec.commandLine().getParseResult().originalArgs();
    if (!all.subList(all.size() - command.size(), all.size()).equals(command)) {
      throw new CommandFailed(
          "an option follows " + command.getFirst() + " (expected: -- before the command)");
    }
    if (tty && noTty) {
      throw new CommandFailed("--tty with --no-tty (expected: one of them)");
    }
    if (interactive && (noInput || detach)) {
      throw new CommandFailed("--interactive with --no-stdin or --detach (expected: one of them)");
    }
  }

  private void inBackground(Runnable work) {
    Thread.ofPlatform()
        .daemon()
        .uncaughtExceptionHandler((_, e) -> exit.completeExceptionally(e))
        .start(work);
  }

  private ObjectNode body() {
    ObjectNode body = PlainJson.MAPPER.createObjectNode();
    command.forEach(body.putArray("Cmd")::add);
    variables.stream()
        .filter(each -> each.contains("=") || System.getenv(each) != null)
        .map(each -> each.contains("=") ? each : each + "=" + System.getenv(each))
        .forEach(body.putArray("Env")::add);
    if (Arguments.hasUndecodable(body.toString())) {
      throw new CommandFailed(
          "the command or a variable is not text in this locale (expected: UTF-8, with LANG=C.UTF-8)");
    }
    if (tty) {
      LocalTerminal.size().forEach(body.putArray("ConsoleSize")::add);
    }
    String slotOrNode = service.contains(".") ? service.split("\\.", 2)[1] : "";
    boolean isSlot = slotOrNode.matches("\\d{1,9}");
    return body.put("Slot", isSlot ? Long.valueOf(slotOrNode) : null)
        .put("Node", isSlot || !node.isEmpty() ? node : slotOrNode)
        .put("User", user)
        .put("WorkingDir", directory)
        .put("Tty", tty)
        .put("AttachStdin", !noInput)
        .put("Detach", detach)
        .put("WithEntrypoint", withEntrypoint)
        .put("NoInit", noInit);
  }

  private void follow(ApiClient api, ApiClient controlApi) {
    String name = UrlText.encode(service.split("\\.", 2)[0]);
    String connectionLost =
        "lost the connection to the daemon, so the command is stopped and its outcome is unknown; see 'skep log --service "
            + name
            + "'";
    try (var response =
        api.send(Request.Method.POST, "/skep/v1/services/" + name + "/run", body().toString())) {
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(response.getBody(), StandardCharsets.UTF_8));
      while (!exit.isDone()) {
        String line = lines.readLine();
        if (line == null) {
          throw new CommandFailed(connectionLost);
        }
        handle(PlainJson.MAPPER.readTree(line), controlApi);
      }
    } catch (IOException e) {
      throw new CommandFailed(connectionLost);
    }
  }

  private void handle(JsonNode event, ApiClient controlApi) throws IOException {
    if (options.json) {
      spec.commandLine().getOut().println(event);
    }
    switch (event.path("type").asText()) {
      case "created" -> createdEvent = event;
      case "notice" -> printNotice(event.path("message").asText());
      case "started" -> onStarted(controlApi);
      case "stdout" -> write(out, event);
      case "stderr" -> write(err, event);
      case "ended" -> onEnded(event);
      default -> {}
    }
  }

  private void onStarted(ApiClient controlApi) {
    if (detach) {
      if (!options.json) {
        spec.commandLine().getOut().println(createdEvent.path("container").asText());
      }
      exit.complete(0);
      return;
    }
    RunControl control = new RunControl(controlApi, createdEvent.path("id").asText(), exit);
    if (tty) {
      control.forwardResizes();
    }
    if (tty && !noInput) {
      terminal.makeRaw();
    } else {
      control.forwardSignals();
    }
    if (!noInput) {
      inBackground(() -> control.forwardInput(System.in, tty));
    }
  }

  /** Writes the command's output bytes unescaped, as {@code docker exec} does. */
  private void write(OutputStream to, JsonNode event) throws IOException {
    byte[] bytes =
        event.has("text")
            ? event.path("text").asText().getBytes(StandardCharsets.UTF_8)
            : event.path("base64").binaryValue();
    try {
      if (!options.json) {
        to.write(bytes);
      }
    } catch (IOException e) {
      if (!"Broken pipe".equals(e.getMessage())) {
        throw new CommandFailed("cannot write the output: " + e.getMessage());
      }
      exit.complete(EXIT_BROKEN_PIPE);
    }
  }

  /** Sets the exit code. A run that Skep reports as failed fails even if the command exited 0. */
  private void onEnded(JsonNode event) {
    int code = event.path("exitCode").asInt(EXIT_NOT_RUN);
    boolean failed = event.hasNonNull("error");
    if (failed) {
      printNotice(
          event.path("error").asText() + (code == 0 ? " (the command's exit code was 0)" : ""));
    }
    exit.complete(failed && code == 0 ? EXIT_NOT_RUN : code);
  }

  private void printNotice(String message) {
    PrintWriter raw = Terminal.raw(spec.commandLine().getErr());
    raw.print("skep: " + PlainText.line(message) + (terminal.isRaw() ? "\r\n" : "\n"));
    raw.flush();
  }
}
