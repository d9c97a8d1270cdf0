package io.skep.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Set;

/**
 * The originator of a command: a user of the API, a node, or a component of the managers.
 *
 * <p>Its text form is {@code user:root(0)}, {@code tcp:127.0.0.1}, {@code task:web.1.ID}, {@code
 * node:ID} or {@code system:scheduler}. For a client of a manager that is not the leader, the
 * manager's id is appended: {@code user:root(0)@ID}.
 */
public record Principal(String kind, String name) {
  private static final String USER = "user";
  private static final String TCP = "tcp";
  private static final String TASK = "task";

  /** The kinds for clients with an authenticated name; each is an authentication method. */
  private static final Set<String> AUTHENTICATED_KINDS = Set.of("certificate", "token", "oidc");

  /** Returns the principal for a user of a unix socket, identified by its peer credentials. */
  public static Principal user(String name, long uid) {
    return new Principal(USER, name + "(" + uid + ")");
  }

  /** Returns the principal for a TCP client, which is on loopback unless it has a certificate. */
  public static Principal tcp(String address) {
    return new Principal(TCP, address);
  }

  /** Returns the principal for a task that calls the API through a mounted socket. */
  public static Principal task(String name) {
    return new Principal(TASK, name);
  }

  public boolean isTask() {
    return TASK.equals(kind);
  }

  public static Principal node(NodeId id) {
    return new Principal("node", id.value());
  }

  /** Returns the principal for a manager component, such as {@code scheduler}. */
  public static Principal system(String component) {
    return new Principal("system", component);
  }

  /** Whether this is an API client, which only the manager that it is connected to can identify. */
  public boolean isClient() {
    return USER.equals(kind) || TCP.equals(kind) || isTask() || AUTHENTICATED_KINDS.contains(kind);
  }

  /**
   * Returns the name by which the access policy knows this client: {@code alice} for both her
   * tokens and her certificates, {@code unix:bob}, {@code oidc:carol@example.org}.
   */
  public String subject() {
    String localName = name.replaceFirst("@[a-z0-9]{25}$", ""); // drops the manager's id
    return switch (kind) {
      case USER -> "unix:" + localName.replaceFirst("\\(\\d+\\)$", "");
      case "certificate", "token" -> localName;
      default -> kind + ":" + localName;
    };
  }

  /** Returns the same client, with the id of the manager that it is connected to. */
  public Principal viaManager(NodeId manager) {
    return new Principal(kind, name + "@" + manager);
  }

  /** Parses the result of {@link #toString}; a text without a colon is the name of a user. */
  @JsonCreator
  public static Principal parse(String text) {
    int colon = text.indexOf(':');
    return colon < 0
        ? new Principal(USER, text)
        : new Principal(text.substring(0, colon), text.substring(colon + 1));
  }

  @Override
  @JsonValue
  public String toString() {
    return kind + ":" + name;
  }
}
