package io.skep.protocol;

/**
 * How the two nodes of an image or volume transfer find each other. Workers accept no control
 * connections, so both nodes connect to a manager, which joins connections with the same id.
 *
 * @param relay the control address of that manager; {@link #LOCAL_RELAY} for the end that is this
 *     manager
 * @param key in base64; encrypts this transfer from end to end
 */
public record Ticket(String id, String relay, String key) {
  public static final String LOCAL_RELAY = "its own port"; // a placeholder, not an address

  @Override
  public String toString() {
    return "Ticket[" + id + " at " + relay + "]";
  }
}
