package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import picocli.CommandLine.Option;

/** The option of those deployments that are rolled back if they fail. */
public final class RollbackOption {
  @Option(names = "--no-rollback", description = "leave the stack as it is if the deployment fails")
  boolean stays;

  /** Adds the choice to the body of a request, and returns that. */
  public ObjectNode addTo(ObjectNode body) {
    return body.put("rollback", !stays);
  }
}
