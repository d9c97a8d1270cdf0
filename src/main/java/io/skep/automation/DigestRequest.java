package io.skep.automation;

/**
 * A request for the digest that an image tag currently has in its registry.
 *
 * @param number the request's sequence number within its {@link ImageTracker}
 * @param image the short name, such as {@code nginx:1.27}, with a tag and without a digest
 * @param credentials as in the header {@code X-Registry-Auth}; empty if there are none
 * @param viaEngine whether Docker Engine fetches the manifest, which can count as a pull
 */
public record DigestRequest(long number, String image, String credentials, boolean viaEngine) {
  /** Omits the credentials. */
  @Override
  public String toString() {
    return "question " + number + " about " + image + (viaEngine ? " via the engine" : "");
  }
}
