package io.skep.orchestrator.deploy.draft;

import io.skep.model.display.PlainText;
import io.skep.model.image.PullFailure;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a registry provides an image. {@code message} is the error if it does not. */
record RegistryVerdict(Kind kind, String words) {
  static final RegistryVerdict UNKNOWN = new RegistryVerdict(Kind.UNKNOWN, "it does not answer");
  static final RegistryVerdict HAS_IT = new RegistryVerdict(Kind.HAS_IT, "");

  private static final int LONGEST = 300;

  /** Ordered from the best outcome to the worst. */
  enum Kind {
    HAS_IT,
    MISSING,
    /** The login is missing or rejected. Some registries also say so for an unknown image. */
    LOGIN,
    UNREACHABLE,
    UNKNOWN
  }

  /** Classifies a Docker Engine's pull error. */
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

  /** Returns the best outcome among the nodes' responses; an empty error is a success. */
  static Optional<RegistryVerdict> best(Stream<ImageFacts.Said> answers) {
    return answers
        .map(ImageFacts.Said::error)
        .map(error -> error.isEmpty() ? HAS_IT : of(error))
        .min(Comparator.comparing(RegistryVerdict::kind));
  }

  boolean refuses() {
    return kind == Kind.MISSING || kind == Kind.LOGIN;
  }

  /** Describes the verdict for users. {@code hasLogin} is whether the request included a login. */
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

  /** Returns advice to append to the reason; empty if there is none. */
  String remedy() {
    return kind == Kind.LOGIN ? "; run docker login, and deploy with --with-registry-auth" : "";
  }
}
