package io.skep.automation.registry;

import java.io.IOException;

/** What is needed from the leader's engine. Its methods block. */
public interface RegistryEngine {
  /** Returns the JSON of {@code /info}, which has the settings for registries and proxies. */
  byte[] info() throws IOException, InterruptedException;

  /**
   * Has the engine fetch a manifest, which can count as a pull, and returns its digest.
   *
   * @param credentials as in the header {@code X-Registry-Auth}; empty if there are none
   * @throws IOException with the engine's words
   */
  String fetchDigest(String image, String credentials) throws IOException, InterruptedException;
}
