package io.skep.automation;

/**
 * Asks for the present digest of a tag.
 *
 * @param number counts the questions of a tracker
 * @param image in its familiar form, with a tag and without a digest
 * @param credentials as in the header {@code X-Registry-Auth}; empty if there are none
 * @param viaEngine whether the engine is to fetch the manifest, which can count as a pull
 */
public record DigestQuestion(long number, String image, String credentials, boolean viaEngine) {
  /** Omits the credentials. */
  @Override
  public String toString() {
    return "question " + number + " about " + image + (viaEngine ? " via the engine" : "");
  }
}
