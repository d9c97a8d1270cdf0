package io.skep.api.ui;

import com.typesafe.config.Config;
import io.skep.model.Principal;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads name and groups from the claims of an identity provider.
 *
 * @param settings {@code skep.oidc}
 * @param sources the claims of the ID token, and then those of UserInfo
 */
record ProviderUser(Config settings, List<Map<String, Object>> sources) {
  private static final String EMAIL = "email";

  /** The standard's claim, and Entra's optional one. */
  private static final List<String> VERIFIED = List.of("email_verified", "xms_edov");

  /** Whether a further source could add nothing. */
  boolean isComplete() {
    return isNamed()
        && (!groups().isEmpty() || isOfEntra())
        && (!mustBeVerified() || isOfEntra() || verdicts().findAny().isPresent());
  }

  boolean isNamed() {
    return name().isPresent();
  }

  /** Returns who the user is, or refuses the sign-in. */
  Principal principal() {
    Principal user = new Principal("oidc", name().orElse(""));
    // A name must not look like that of another user behind a manager.
    if (!user.name().matches("\\p{Graph}{1,255}") || !user.subject().equals(user.toString())) {
      throw OpenIdConnect.refused(
          "the provider gives no usable %s (expected: skep.oidc.name-claim names one of %s)"
              .formatted(
                  nameClaim(),
                  sources.stream()
                      .flatMap(claims -> claims.keySet().stream())
                      .distinct()
                      .sorted()
                      .toList()));
    }
    List<Boolean> verdicts = verdicts().toList();
    // Entra has no such claim by default; the tenant's administrators set the addresses.
    if (mustBeVerified() && (verdicts.isEmpty() ? !isOfEntra() : verdicts.contains(false))) {
      throw OpenIdConnect.refused(
          "the provider has not verified "
              + user.name()
              + " (expected: email_verified is true; else choose another skep.oidc.name-claim, or"
              + " turn off skep.oidc.require-verified-email if users cannot change their address)");
    }
    return user;
  }

  /** Keycloak's paths count with and without their first slash. */
  List<String> groups() {
    return values(settings.getString("groups-claim"))
        .<Object>flatMap(
            value -> value instanceof Collection<?> list ? list.stream() : Stream.of(value))
        .filter(value -> value instanceof String || value instanceof Number)
        .map(Object::toString)
        .flatMap(name -> Stream.of(name, name.replaceFirst("^/", "")))
        .filter(name -> !name.isBlank())
        .distinct()
        .toList();
  }

  /** Whether Entra has put a pointer in the place of the groups. */
  boolean hasTooManyGroups() {
    return groups().isEmpty()
        && Stream.of("_claim_names." + settings.getString("groups-claim"), "hasgroups")
            .flatMap(this::values)
            .findAny()
            .isPresent();
  }

  /** An account of Entra without a mailbox has only its principal name. */
  private Optional<String> name() {
    return text(nameClaim())
        .or(
            () ->
                nameClaim().equals(EMAIL) && isOfEntra()
                    ? text("preferred_username").or(() -> text("upn"))
                    : Optional.empty());
  }

  /** Whether the address is verified, from the sources that do not speak of another address. */
  private Stream<Boolean> verdicts() {
    String address = name().orElse("");
    return sources.stream()
        .filter(claims -> address.equals(claims.get(EMAIL)))
        .flatMap(claims -> VERIFIED.stream().flatMap(claim -> value(claims, claim).stream()))
        .map(value -> value.toString().toLowerCase(Locale.ROOT).matches("true|1"));
  }

  private boolean mustBeVerified() {
    return nameClaim().equals(EMAIL) && settings.getBoolean("require-verified-email");
  }

  private boolean isOfEntra() {
    return sources.getFirst().get("tid") instanceof String;
  }

  private String nameClaim() {
    return settings.getString("name-claim");
  }

  private Optional<String> text(String claim) {
    return values(claim)
        .filter(value -> value instanceof String || value instanceof Number)
        .map(Object::toString)
        .filter(text -> !text.isEmpty())
        .findFirst();
  }

  private Stream<Object> values(String claim) {
    return sources.stream().flatMap(claims -> value(claims, claim).stream());
  }

  /**
   * Dots lead into objects, as in {@code realm_access.roles}, unless a claim has them in its name.
   */
  private static Optional<Object> value(Map<?, ?> claims, String path) {
    Object whole = claims.get(path);
    if (whole != null) {
      return Optional.of(whole);
    }
    for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
      if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
        return value(inner, path.substring(dot + 1));
      }
    }
    return Optional.empty();
  }
}
