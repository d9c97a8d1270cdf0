package io.skep.model.spec;

import io.skep.model.json.ApiString;

/** Where a published port can be reached. */
public enum PublishMode implements ApiString {
  /** On all nodes, through the routing mesh. */
  INGRESS("ingress"),
  /** Only on the nodes that run a task of the service. */
  HOST("host");

  private final String text;

  PublishMode(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
