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
 * Reads a user's name and groups from OpenID Connect claims, allowing for the quirks of Microsoft
 * Entra ID and Keycloak. The settings are those of {@code skep.oidc}; the sources are the claims of
 * the ID token, followed by those of UserInfo.
 */
record ProviderUser(Config settings, List<Map<String, Object>> sources) {
  private static final String EMAIL = "email";

  /** The claims that mark an email address as verified: the standard one, and Entra's. */
  private static final List<String> VERIFIED_CLAIMS = List.of("email_verified", "xms_edov");

  /** Whether all needed claims are present, so that UserInfo need not be queried. */
  boolean hasAllClaims() {
    return hasName()
        && (!groups().isEmpty() || isEntra())
        && (!mustBeVerified() || isEntra() || emailVerifications().findAny().isPresent());
  }

  boolean hasName() {
    return name().isPresent();
  }

  /** Returns the user's principal; throws if the name is unusable or unverified. */
  Principal principal() {
    Principal user = new Principal("oidc", name().orElse(""));
    // subject() drops a suffix "@managerID", so a name that ends like one could impersonate a user.
    if (!user.name().matches("\\p{Graph}{1,255}") || !user.subject().equals(user.toString())) {
      throw OpenIdConnect.signInFailed(
          "the provider gives no usable %s (expected: skep.oidc.name-claim names one of %s)"
              .formatted(
                  nameClaim(),
                  sources.stream()
                      .flatMap(claims -> claims.keySet().stream())
                      .distinct()
                      .sorted()
                      .toList()));
    }
    List<Boolean> verifications = emailVerifications().toList();
    // Entra omits verification by default, but only tenant administrators set its addresses.
    if (mustBeVerified()
        && (verifications.isEmpty() ? !isEntra() : verifications.contains(false))) {
      throw OpenIdConnect.signInFailed(
          "the provider has not verified "
              + user.name()
              + " (expected: email_verified is true; else choose another skep.oidc.name-claim, or"
              + " turn off skep.oidc.require-verified-email if users cannot change their address)");
    }
    return user;
  }

  /** Returns the groups. A Keycloak group path is listed with and without its leading slash. */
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

  /** Whether Entra has replaced the groups with an overage claim, because there are too many. */
  boolean hasTooManyGroups() {
    return groups().isEmpty()
        && Stream.of("_claim_names." + settings.getString("groups-claim"), "hasgroups")
            .flatMap(this::values)
            .findAny()
            .isPresent();
  }

  /** Returns the name claim; for an Entra account without email, its user principal name. */
  private Optional<String> name() {
    return text(nameClaim())
        .or(
            () ->
                nameClaim().equals(EMAIL) && isEntra()
                    ? text("preferred_username").or(() -> text("upn"))
                    : Optional.empty());
  }

  /** Returns the verification claims of those sources whose email is the user's name. */
  private Stream<Boolean> emailVerifications() {
    String address = name().orElse("");
    return sources.stream()
        .filter(claims -> address.equals(claims.get(EMAIL)))
        .flatMap(claims -> VERIFIED_CLAIMS.stream().flatMap(claim -> value(claims, claim).stream()))
        .map(value -> value.toString().toLowerCase(Locale.ROOT).matches("true|1"));
  }

  private boolean mustBeVerified() {
    return nameClaim().equals(EMAIL) && settings.getBoolean("require-verified-email");
  }

  private boolean isEntra() {
    return sources.getFirst().get("tid") instanceof String; // only Entra sends a tenant ID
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

  /** Looks up a claim by its literal name, else as a path such as {@code realm_access.roles}. */
  private static Optional<Object> value(Map<?, ?> claims, String path) {
    Object literal = claims.get(path);
    if (literal != null) {
      return Optional.of(literal);
    }
    for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
      if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
        return value(inner, path.substring(dot + 1));
      }
    }
    return Optional.empty();
  }
}
