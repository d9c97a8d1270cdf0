package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import picocli.CommandLine.Option;

/** The {@code --no-rollback} option of commands that roll a failed deployment back. */
public final class RollbackOption {
  @Option(names = "--no-rollback", description = "leave the stack as it is if the deployment fails")
  boolean noRollback;

  public ObjectNode addTo(ObjectNode body) {
    return body.put("rollback", !noRollback);
  }
}
