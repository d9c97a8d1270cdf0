package io.skep.orchestrator.deploy.draft;

import io.skep.model.display.PlainText;
import io.skep.model.image.PullFailure;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is known of an image in its registry.
 *
 * @param words those of a refusal, or of the failure to reach the registry
 */
record RegistryVerdict(Kind kind, String words) {
  static final RegistryVerdict UNKNOWN = new RegistryVerdict(Kind.UNKNOWN, "it does not answer");
  static final RegistryVerdict HAS_IT = new RegistryVerdict(Kind.HAS_IT, "");

  private static final int LONGEST = 300;

  /** The better news comes first. */
  enum Kind {
    HAS_IT,
    MISSING,
    /** It wants a login, or refuses the one that it got. Some say that of an unknown name too. */
    LOGIN,
    UNREACHABLE,
    UNKNOWN
  }

  /** Reads an engine's error. */
  static RegistryVerdict of(String error) {
    if (error.isBlank()) {
      return UNKNOWN;
    }
    Kind kind =
        switch (PullFailure.ofAnswer(error)) {
          case LOGIN_REFUSED, LOGIN_REFUSED_OR_MISSING -> Kind.LOGIN;
          case MISSING -> Kind.MISSING;
          case OTHER -> Kind.UNREACHABLE;
        };
    String words =
        error.strip().replaceFirst("^errors:", "").strip().replaceAll("\\s*\n\\s*", "; ");
    return new RegistryVerdict(kind, PlainText.shortened(words, LONGEST));
  }

  /** Returns the best of what several nodes have heard; an empty text is a success. */
  static Optional<RegistryVerdict> best(Stream<ImageFacts.Said> answers) {
    return answers
        .map(ImageFacts.Said::error)
        .map(error -> error.isEmpty() ? HAS_IT : of(error))
        .min(Comparator.comparing(RegistryVerdict::kind));
  }

  boolean refuses() {
    return kind == Kind.MISSING || kind == Kind.LOGIN;
  }

  /**
   * Says why the registry does not give an image.
   *
   * @param hasLogin whether the request has brought one
   */
  String reason(String image, boolean hasLogin) {
    return switch (kind) {
      case HAS_IT -> "its registry has %s".formatted(image);
      case MISSING -> "its registry does not have %s (%s)".formatted(image, words);
      case LOGIN ->
          (hasLogin
                  ? "its registry refuses the login for %s (%s), or lacks the image"
                  : "its registry wants a login for %s (%s), or lacks the image")
              .formatted(image, words);
      case UNREACHABLE, UNKNOWN ->
          "the registry of %s cannot be reached (%s)".formatted(image, words);
    };
  }

  /** Says what helps; empty if there is no advice. */
  String remedy() {
    return kind == Kind.LOGIN ? "; run docker login, and deploy with --with-registry-auth" : "";
  }
}
