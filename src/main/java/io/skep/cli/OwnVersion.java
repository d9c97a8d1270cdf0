package io.skep.cli;

import io.skep.model.Release;
import picocli.CommandLine;

/** Provides the version for {@code --version}, which does not contact a daemon. */
public final class OwnVersion implements CommandLine.IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {"skep " + Release.CURRENT.version()};
  }
}
