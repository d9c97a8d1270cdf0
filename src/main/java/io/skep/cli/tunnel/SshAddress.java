package io.skep.cli.tunnel;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address {@code ssh://[USER@]HOST[:PORT][/SOCKET]}; omitted parts are empty. Not parsed with
 * {@link java.net.URI}, which rejects the underscores that ssh host aliases may contain.
 */
public record SshAddress(String user, String host, String port, String socket) {
  public static final String SYNTAX = "ssh://[USER@]HOST[:PORT][/SOCKET]";

  private static final int MAX_PORT = 65_535;
  private static final Pattern ADDRESS =
      Pattern.compile(
          "ssh://(?:([^/:?#]*)@)?(?:\\[([\\w:.%]+)]|(\\w[\\w.+-]*))(?::(\\d{0,5}))?(/[^?#]*)?");

  /** Excludes names that look like an option, or have shell metacharacters for a ProxyCommand. */
  private static final Pattern USER = Pattern.compile("|[\\p{L}\\w][\\p{L}\\w.@+=\\\\-]*\\$?");

  public static Optional<SshAddress> parse(String text) {
    Matcher parts = ADDRESS.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
              new SshAddress(
                  decoded(parts, 1),
                  decoded(parts, 2) + decoded(parts, 3),
                  decoded(parts, 4),
                  decoded(parts, 5).replaceFirst("^/+$", "")))
          .filter(SshAddress::isValid);
    } catch (IllegalArgumentException badEscape) {
      return Optional.empty();
    }
  }

  /** Parses {@code [USER@]HOST[:PORT]}, with or without {@code ssh://}; empty if invalid. */
  public static Optional<SshAddress> parseUserAndHost(String text) {
    return parse(text.startsWith("ssh://") ? text : "ssh://" + text)
        .filter(address -> address.socket.isEmpty());
  }

  /** Returns {@code [USER@]HOST[:PORT]}. */
  public String userAndHost() {
    return (user.isEmpty() ? "" : user + "@")
        + (host.contains(":") ? "[" + host + "]" : host)
        + (port.isEmpty() ? "" : ":" + port);
  }

  private static String decoded(Matcher parts, int group) {
    String part = Objects.requireNonNullElse(parts.group(group), "");
    return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private boolean isValid() {
    return USER.matcher(user).matches()
        && host.matches("[\\w:][\\w:.%+-]*")
        && (port.isEmpty() || (Integer.parseInt(port) > 0 && Integer.parseInt(port) <= MAX_PORT))
        && socket.chars().noneMatch(Character::isISOControl);
  }

  /** Returns the arguments of ssh that name the user, the port and the host. */
  List<String> destination() {
    List<String> arguments = new ArrayList<>();
    if (!user.isEmpty()) {
      arguments.addAll(List.of("-l", user));
    }
    if (!port.isEmpty()) {
      arguments.addAll(List.of("-p", port));
    }
    arguments.addAll(List.of("--", host));
    return arguments;
  }

  /** Returns the remote shell command that connects its stdin and stdout to the socket. */
  String dialCommand() {
    String path = socket.matches("[\\w/.-]*") ? socket : "'" + socket.replace("'", "'\\''") + "'";
    return "docker "
        + (socket.isEmpty() ? "" : "--host unix://" + path + " ")
        + "system dial-stdio";
  }

  SshAddress withSocket(String otherSocket) {
    return new SshAddress(user, host, port, otherSocket);
  }
}
