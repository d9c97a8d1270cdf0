package io.skep.automation.registry;

import java.io.IOException;

/** The calls to the leader's Docker Engine that registry lookups need. All methods block. */
public interface RegistryEngine {
  /** Returns the JSON of {@code /info}, which has the settings for registries and proxies. */
  byte[] info() throws IOException, InterruptedException;

  /**
   * Has the engine fetch a manifest, which can count as a pull, and returns its digest. The
   * credentials are as in {@code X-Registry-Auth}, or empty. Exceptions carry the engine's message.
   */
  String fetchDigest(String image, String credentials) throws IOException, InterruptedException;
}
