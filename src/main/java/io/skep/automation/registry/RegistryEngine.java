package io.skep.automation.registry;

import java.io.IOException;

/** The calls to the leader's Docker Engine that registry lookups need. All methods block. */
public interface RegistryEngine {
  /** Returns the JSON of {@code /info}, which has the settings for registries and proxies. */
  byte[] info() throws IOException, InterruptedException;

  /**
   * Has the engine fetch a manifest, which can count as a pull, and returns its digest.
   *
   * @param credentials as in the header {@code X-Registry-Auth}; empty if there are none
   * @throws IOException with the engine's error message
   */
  String fetchDigest(String image, String credentials) throws IOException, InterruptedException;
}
