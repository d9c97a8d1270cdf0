package io.skep.automation.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.automation.DigestResponse;
import io.skep.external.registry.Login;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** An authenticated HEAD request for an image's manifest at the registry {@code base}. */
record ManifestHead(Redirects http, URI base, ImageTag image, Login storedLogin) {
  /** All types that Docker accepts; with fewer, a registry could pick another manifest. */
  private static final String ACCEPT =
      String.join(
          ", ",
          "application/vnd.oci.image.index.v1+json",
          "application/vnd.docker.distribution.manifest.list.v2+json",
          "application/vnd.oci.image.manifest.v1+json",
          "application/vnd.docker.distribution.manifest.v2+json",
          "application/vnd.docker.distribution.manifest.v1+prettyjws");

  private static final Pattern DIGEST =
      Pattern.compile("sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128}");

  static boolean isDigest(String text) {
    return DIGEST.matcher(text).matches();
  }

  /** Blocks. Throws {@link IOException} if no response says anything about the tag. */
  DigestResponse send() throws IOException, InterruptedException {
    try {
      URI manifest = URI.create(base + "/v2/" + image.repository() + "/manifests/" + image.tag());
      List<HttpResponse<byte[]>> responses = http.send(head(manifest));
      return responses.getLast().statusCode() == 401
          ? retryWithAuth(responses.getLast())
          : interpret(responses);
    } catch (IllegalArgumentException e) {
      // Omit the cause, because its message may quote a token.
      throw new IOException("it names an address or a token that cannot be used");
    }
  }

  private static HttpRequest.Builder head(URI manifest) {
    return HttpRequest.newBuilder(manifest).HEAD().header("Accept", ACCEPT);
  }

  private DigestResponse retryWithAuth(HttpResponse<byte[]> unauthorized)
      throws IOException, InterruptedException {
    Login login =
        isAtRegistry(unauthorized) ? storedLogin : Login.NONE; // never sent to another host
    List<Challenge> challenges = Challenge.of(unauthorized.headers().allValues("WWW-Authenticate"));
    Optional<Challenge> bearer = findChallenge(challenges, "bearer");
    Optional<String> authorization;
    if (!login.registryToken().isEmpty()) {
      authorization = Optional.of("Bearer " + login.registryToken());
    } else if (bearer.isPresent()) {
      HttpResponse<byte[]> tokenResponse = http.send(tokenRequest(bearer.get(), login)).getLast();
      if (tokenResponse.statusCode() != 200) {
        // OAuth refuses an identity token with 400.
        int status = tokenResponse.statusCode();
        return status == 400 || status == 401 || status == 403
            ? denied(unauthorized)
            : failure(tokenResponse, "its token service");
      }
      authorization = Optional.of("Bearer " + token(tokenResponse));
    } else if (findChallenge(challenges, "basic").isPresent()) {
      authorization = login.basicAuthHeader();
    } else {
      throw new IOException("it offers neither token nor basic authentication");
    }
    return authorization.isEmpty()
        ? denied(unauthorized)
        : interpret(
            http.send(head(unauthorized.uri()).header("Authorization", authorization.get())));
  }

  private static Optional<Challenge> findChallenge(List<Challenge> challenges, String scheme) {
    return challenges.stream().filter(each -> each.scheme().equals(scheme)).findFirst();
  }

  private HttpRequest.Builder tokenRequest(Challenge challenge, Login login) {
    String scope = challenge.parameter("scope");
    String service = challenge.parameter("service");
    String form =
        field("scope", scope.isEmpty() ? "repository:" + image.repository() + ":pull" : scope)
            + (service.isEmpty() ? "" : "&" + field("service", service));
    String realm = challenge.parameter("realm");
    if (!login.identityToken().isEmpty()) {
      return HttpRequest.newBuilder(URI.create(realm))
          .header("Content-Type", "application/x-www-form-urlencoded")
          .POST(
              HttpRequest.BodyPublishers.ofString(
                  form
                      + "&grant_type=refresh_token&client_id=docker&"
                      + field("refresh_token", login.identityToken())));
    }
    String account =
        login.basicAuthHeader().isEmpty() ? "" : "&" + field("account", login.username());
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
            URI.create(realm + (realm.contains("?") ? "&" : "?") + form + account));
    login.basicAuthHeader().ifPresent(basic -> request.header("Authorization", basic));
    return request;
  }

  private static String field(String name, String value) {
    return name + "=" + URLEncoder.encode(value, UTF_8);
  }

  private static String token(HttpResponse<byte[]> tokenResponse) throws IOException {
    try {
      JsonNode body = PlainJson.MAPPER.readTree(tokenResponse.body());
      String access = body.path("access_token").asText("");
      String token = access.isEmpty() ? body.path("token").asText("") : access;
      if (token.isEmpty()) {
        throw new IOException("its token service grants no token");
      }
      return token;
    } catch (JacksonException e) {
      // Omit the cause, because its message quotes the body.
      throw new IOException("its token service answers without JSON");
    }
  }

  private DigestResponse interpret(List<HttpResponse<byte[]>> responses) throws IOException {
    HttpResponse<byte[]> last = responses.getLast();
    return switch (last.statusCode()) {
      // A registry that redirects to its storage names the digest in the redirect.
      case 200 ->
          responses.reversed().stream()
              .flatMap(each -> each.headers().firstValue("Docker-Content-Digest").stream())
              .filter(ManifestHead::isDigest)
              .findFirst()
              .map(DigestResponse.Found::new)
              .orElseThrow(() -> new IOException("the answer has no Docker-Content-Digest"));
      case 401, 403 -> denied(last);
      case 404 -> new DigestResponse.Failed("the registry does not have this tag");
      default -> failure(last, "the registry");
    };
  }

  private boolean isAtRegistry(HttpResponse<?> response) {
    return Redirects.isSameOrigin(base, response.uri());
  }

  private DigestResponse denied(HttpResponse<?> unauthorized) throws IOException {
    if (!isAtRegistry(unauthorized)) {
      throw new IOException(
          "it redirects to " + unauthorized.uri().getHost() + ", which refuses it");
    }
    return new DigestResponse.Refused(
        (storedLogin.isEmpty()
                ? "the registry does not have it, or wants credentials"
                : "the registry refuses the stored credentials, which may have expired")
            + "; run docker login and docker service update --with-registry-auth");
  }

  private static DigestResponse failure(HttpResponse<?> response, String server)
      throws IOException {
    int status = response.statusCode();
    Duration wait = retryAfter(response.headers());
    if (status == 429 || (status == 503 && wait.isPositive())) {
      return new DigestResponse.Throttled(
          server + " wants fewer requests (status " + status + ")", wait);
    }
    if (status >= 500 && status != 501) {
      return new DigestResponse.Failed(server + " fails with status " + status);
    }
    throw new IOException(server + " answers with status " + status);
  }

  /** Parses seconds or a date; a date is compared with the registry's own clock if possible. */
  private static Duration retryAfter(HttpHeaders headers) {
    String text = headers.firstValue("Retry-After").orElse("").strip();
    if (text.matches("\\d{1,12}")) {
      return Duration.ofSeconds(Long.parseLong(text));
    }
    Instant now = headers.firstValue("Date").flatMap(ManifestHead::date).orElseGet(Instant::now);
    return date(text)
        .map(until -> Duration.between(now, until))
        .filter(Duration::isPositive)
        .orElse(Duration.ZERO);
  }

  private static Optional<Instant> date(String text) {
    try {
      return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
