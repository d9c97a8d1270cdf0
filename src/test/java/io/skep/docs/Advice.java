package io.skep.docs;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A command that a message of the product names.
 *
 * @param source the class with the message, from below {@code io.skep}
 * @param command its words and options, without arguments
 */
record Advice(String source, String command) implements Comparable<Advice> {
  private static final String SOURCES = "src/main/java/io/skep";

  /** A program and the rest of its line, up to a quote or the end of the clause. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?<![\\w./%-])(?<!group )(docker|skep|systemctl|timedatectl|apt(?= install)|mv|rm(?= -))"
              + " (?:-H \\S+ )?(?=[a-z-])((?:(?!\\b(?:docker|skep) |[.:] |\\.$)[^\"'`;,()\\n])*)");

  private static final Set<String> DOCKER_GROUPS =
      Set.of(
          "builder compose config container context image network node plugin secret service stack swarm system volume"
              .split(" "));

  /** Returns those of all string expressions in the source, but for the help in annotations. */
  static SortedSet<Advice> inSource() throws IOException {
    CommandSpec skep = Commands.all();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    SortedSet<Advice> found = new TreeSet<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      Pattern named = Pattern.compile("\\b(docker|skep|systemctl|timedatectl|apt|mv|rm)[ \"]");
      List<Path> candidates =
          Sources.files(SOURCES).stream()
              .filter(file -> named.matcher(Sources.read(file)).find())
              .toList();
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(candidates));
      for (CompilationUnitTree unit : task.parse()) {
        String source =
            unit.getSourceFile()
                .getName()
                .replaceAll(".*" + SOURCES + "/|\\.java$", "")
                .replace('/', '.');
        List<String> messages = new ArrayList<>();
        new Messages().scan(unit, messages);
        messages.forEach(
            message ->
                commands(message, skep).forEach(each -> found.add(new Advice(source, each))));
      }
    }
    return found;
  }

  static List<String> commands(String message, CommandSpec skep) {
    return COMMAND
        .matcher(message)
        .results()
        .map(match -> command(match.group(1), List.of(match.group(2).split(" +")), skep))
        .toList();
  }

  private static String command(String program, List<String> words, CommandSpec skep) {
    int names =
        switch (program) {
          // The word is an argument, but makes another command of it.
          case "skep" ->
              String.join(" ", words).startsWith("upgrade finish") ? 2 : depth(skep, words);
          case "docker" -> DOCKER_GROUPS.contains(words.getFirst()) ? 2 : 1;
          default -> 1;
        };
    Stream<String> options =
        words.stream()
            .skip(names)
            .filter(word -> word.matches("--[a-z][a-z-]*(=.*)?"))
            .map(word -> word.replaceFirst("=.*", ""));
    return Stream.concat(words.stream().limit(names).filter(word -> !word.contains("%")), options)
        .collect(Collectors.joining(" ", program + " ", ""))
        .strip();
  }

  /** How many words name a command, or stand where the name of one is expected. */
  private static int depth(CommandSpec command, List<String> words) {
    if (words.isEmpty() || command.subcommands().isEmpty() || words.getFirst().startsWith("-")) {
      return 0;
    }
    CommandLine below = command.subcommands().get(words.getFirst());
    if (below == null) {
      return command.positionalParameters().isEmpty() ? 1 : 0;
    }
    return 1 + depth(below.getCommandSpec(), words.subList(1, words.size()));
  }

  @Override
  public int compareTo(Advice other) {
    return Comparator.comparing(Advice::source).thenComparing(Advice::command).compare(this, other);
  }

  /** Collects string expressions, with {@code %s} for what is not literal. */
  private static final class Messages extends TreeScanner<Void, List<String>> {
    @Override
    public Void visitAnnotation(AnnotationTree annotation, List<String> messages) {
      return null;
    }

    @Override
    public Void visitLiteral(LiteralTree literal, List<String> messages) {
      messages.add(text(literal, messages));
      return null;
    }

    @Override
    public Void visitBinary(BinaryTree binary, List<String> messages) {
      if (binary.getKind() != Tree.Kind.PLUS) {
        return super.visitBinary(binary, messages);
      }
      messages.add(text(binary, messages));
      return null;
    }

    private String text(Tree tree, List<String> messages) {
      if (tree instanceof LiteralTree literal) {
        return String.valueOf(literal.getValue());
      }
      if (tree instanceof BinaryTree sum && sum.getKind() == Tree.Kind.PLUS) {
        return text(sum.getLeftOperand(), messages) + text(sum.getRightOperand(), messages);
      }
      scan(tree, messages);
      return "%s";
    }
  }
}
