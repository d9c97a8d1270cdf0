package io.skep.orchestrator.deploy.draft;

import io.skep.model.display.PlainText;
import io.skep.model.image.PullFailure;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a registry provides an image. {@code message} is the error if it does not. */
record RegistryVerdict(Kind kind, String message) {
  static final RegistryVerdict UNKNOWN = new RegistryVerdict(Kind.UNKNOWN, "it does not answer");
  static final RegistryVerdict AVAILABLE = new RegistryVerdict(Kind.AVAILABLE, "");

  private static final int MAX_MESSAGE_LENGTH = 300;

  /** Ordered from the best outcome to the worst. */
  enum Kind {
    AVAILABLE,
    MISSING,
    /** The login is missing or rejected. Some registries also say so for an unknown image. */
    UNAUTHORIZED,
    UNREACHABLE,
    UNKNOWN
  }

  /** Classifies a Docker Engine's pull error. */
  static RegistryVerdict of(String error) {
    if (error.isBlank()) {
      return UNKNOWN;
    }
    Kind kind =
        switch (PullFailure.ofEngineError(error)) {
          case LOGIN_REFUSED, LOGIN_REFUSED_OR_MISSING -> Kind.UNAUTHORIZED;
          case MISSING -> Kind.MISSING;
          case OTHER -> Kind.UNREACHABLE;
        };
    String message =
        error.strip().replaceFirst("^errors:", "").strip().replaceAll("\\s*\n\\s*", "; ");
    return new RegistryVerdict(kind, PlainText.shortened(message, MAX_MESSAGE_LENGTH));
  }

  /** Returns the best outcome among the nodes' responses; an empty error is a success. */
  static Optional<RegistryVerdict> best(Stream<ImageFacts.RegistryResponse> responses) {
    return responses
        .map(ImageFacts.RegistryResponse::error)
        .map(error -> error.isEmpty() ? AVAILABLE : of(error))
        .min(Comparator.comparing(RegistryVerdict::kind));
  }

  boolean refuses() {
    return kind == Kind.MISSING || kind == Kind.UNAUTHORIZED;
  }

  /** Describes the verdict for users. {@code hasLogin} is whether the request included a login. */
  String reason(String image, boolean hasLogin) {
    return switch (kind) {
      case AVAILABLE -> "its registry has %s".formatted(image);
      case MISSING -> "its registry does not have %s (%s)".formatted(image, message);
      case UNAUTHORIZED ->
          (hasLogin
                  ? "its registry refuses the login for %s (%s), or lacks the image"
                  : "its registry wants a login for %s (%s), or lacks the image")
              .formatted(image, message);
      case UNREACHABLE, UNKNOWN ->
          "the registry of %s cannot be reached (%s)".formatted(image, message);
    };
  }

  /** Returns advice to append to the reason; empty if there is none. */
  String remedy() {
    return kind == Kind.UNAUTHORIZED
        ? "; run docker login, and deploy with --with-registry-auth"
        : "";
  }
}
