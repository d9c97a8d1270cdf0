package io.skep.model.spec;

import io.skep.model.json.ApiString;

/** What the name of a service resolves to. */
public enum ResolutionMode implements ApiString {
  /** One virtual IP address. */
  VIP("vip"),
  /** The addresses of its tasks, in changing order (DNS round robin). */
  DNSRR("dnsrr");

  private final String text;

  ResolutionMode(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
