package io.skep.api.service;

import java.util.List;
import java.util.random.RandomGenerator;

/** Generates names for services that are created without one. */
final class ServiceNames {
  private static final List<String> ADJECTIVES =
      List.of(
          "amber", "brave", "calm", "eager", "gentle", "golden", "humming", "lively", "mellow",
          "nimble", "patient", "quiet", "steady", "sunny", "swift", "warm");
  private static final List<String> NOUNS =
      List.of(
          "aphid",
          "beetle",
          "bumblebee",
          "carder",
          "clover",
          "cricket",
          "drone",
          "firefly",
          "forager",
          "heather",
          "ladybird",
          "lavender",
          "linden",
          "mason",
          "moth",
          "thyme");

  private ServiceNames() {}

  static String next(RandomGenerator random) {
    return ADJECTIVES.get(random.nextInt(ADJECTIVES.size()))
        + "_"
        + NOUNS.get(random.nextInt(NOUNS.size()));
  }
}
