package io.skep.cli.client;

import io.skep.model.Spelling;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Adds a "did you mean" hint to the error for an unknown service, stack or node. */
public final class NameHints {
  private static final int NOT_FOUND = 404;

  /** The daemon's "not found" error, with an optional remark that old history is not retained. */
  private static final Pattern NOT_FOUND_MESSAGE =
      Pattern.compile("(service|stack|node) (\\S+) not found( \\(what .*\\))?");

  private NameHints() {}

  public static String messageWithHint(CommandFailed failure, ApiClientOptions options) {
    String message = String.valueOf(failure.getMessage());
    Matcher unknown = NOT_FOUND_MESSAGE.matcher(message);
    if (failure.status() != NOT_FOUND || !unknown.matches()) {
      return message;
    }
    String name = unknown.group(2);
    try (ApiClient client = options.connect()) {
      return message
          + switch (unknown.group(1)) {
            case "service" -> forService(KnownServices.of(client), name);
            case "stack" -> hint(name, KnownServices.of(client).suggestStack(name));
            default -> forNode(client, name);
          };
    } catch (CommandFailed _) {
      return message;
    }
  }

  public static String forServiceOrStack(ApiClient client, String name) {
    try {
      return forServiceOrStack(KnownServices.of(client), name);
    } catch (CommandFailed _) {
      return "";
    }
  }

  static String forServiceOrStack(KnownServices known, String name) {
    return hint(name, known.suggestService(name).or(() -> known.suggestStack(name)));
  }

  private static String forService(KnownServices known, String name) {
    String examples =
        known.ofStack(name).stream()
            .limit(3)
            .map(it -> it.name())
            .collect(Collectors.joining(" or "));
    return examples.isEmpty()
        ? hint(name, known.suggestService(name))
        : "; %s is a stack, so name one of its services, such as %s".formatted(name, examples);
  }

  private static String forNode(ApiClient client, String name) {
    return hint(
        name,
        Spelling.suggest(
            name,
            client
                .get("/nodes")
                .valueStream()
                .map(node -> node.at("/Description/Hostname").asText())
                .toList()));
  }

  private static String hint(String input, Optional<String> suggestion) {
    return suggestion
        .filter(name -> !name.isEmpty() && !name.equals(input))
        .map(name -> "; did you mean " + name + "?")
        .orElse("");
  }
}
