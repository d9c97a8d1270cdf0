package io.skep.api.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.skep.api.http.Query;
import io.skep.testbed.JsonServer;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a token that the provider has made for this very sign-in gives a session. */
@Tag("integration")
final class OpenIdConnectTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private JsonServer provider;
  private URI skep;

  @Test
  void aUserGetsTheRolesOfItsGroups(@TempDir Path folder) throws IOException, JOSEException {
    provider = new JsonServer();
    ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    provider.answer("/keys", new JWKSet(key).toString());
    provider.answer(
        "/.well-known/openid-configuration",
        ("{'issuer':'@','authorization_endpoint':'@/auth','token_endpoint':'@/token',"
                + "'userinfo_endpoint':'@/me','jwks_uri':'@/keys','subject_types_supported':['public']}")
            .replace("@", provider.url()));
    try (http;
        JsonServer _ = provider;
        LocalDaemon daemon =
            new LocalDaemon(
                folder.resolve("data"),
                "skep.oidc { issuer = \""
                    + provider.url()
                    + "\", client-id = skep, url = \"https://skep.example\" }")) {
      daemon.init();
      daemon.skep("access", "enable").orThrow();
      daemon.skep("access", "grant", "group:ops", "viewer").orThrow();
      skep = URI.create(daemon.skep("ui").orThrow().strip());
      assertThat(send(to("/nodes")).statusCode()).isEqualTo(401);
      assertThat(send(to("/ui/oidc/callback?code=c&state=s")).body())
          .contains("not begun in this browser");
      assertThat(signIn(new ECKeyGenerator(Curve.P_256).generate(), Map.of()).statusCode())
          .isEqualTo(401);
      for (Map<String, ?> wrong :
          List.<Map<String, ?>>of(
              Map.of("nonce", "old"),
              Map.of("aud", "other"),
              Map.of("iss", "other"),
              Map.of("exp", 1),
              Map.of("email_verified", false))) {
        assertThat(signIn(key, wrong).statusCode()).as(wrong.toString()).isEqualTo(401);
      }
      String bearer = bearer(signIn(key, Map.of()));
      assertThat(send(to("/nodes").header("Authorization", bearer)).statusCode()).isEqualTo(200);
      assertThat(send(to("/nodes/x").DELETE().header("Authorization", bearer)).body())
          .contains("oidc:carol@example.org lacks delete:node");

      // GitLab has the groups only in UserInfo. Those of another user do not count.
      for (String subject : List.of("1", "2")) {
        provider.answer("/me", "{'sub':'" + subject + "','groups':['ops']}");
        String token = bearer(signIn(key, Map.of("groups", List.of())));
        assertThat(send(to("/nodes").header("Authorization", token)).statusCode())
            .isEqualTo(subject.equals("1") ? 200 : 403);
      }
    }
  }

  private String bearer(HttpResponse<String> signedIn) {
    String link = header(signedIn, "Location").split("=")[1];
    return "Bearer "
        + LocalDaemon.json(
                send(to("/ui/session")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"link\":\"" + link + "\"}")))
                    .body())
            .path("token")
            .asText();
  }

  private HttpResponse<String> signIn(ECKey key, Map<String, ?> changed) throws JOSEException {
    HttpResponse<String> login = send(to("/ui/oidc/login"));
    Query asked = Query.parse(URI.create(header(login, "Location")).getRawQuery());
    long now = Instant.now().getEpochSecond();
    JWTClaimsSet.Builder claims =
        new JWTClaimsSet.Builder().issuer(provider.url()).subject("1").audience("skep");
    Map.of(
            "iat",
            now,
            "exp",
            now + 600,
            "nonce",
            asked.text("nonce"),
            "email",
            "carol@example.org",
            "email_verified",
            true,
            "groups",
            List.of("ops"))
        .forEach(claims::claim);
    changed.forEach(claims::claim);
    SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims.build());
    token.sign(new ECDSASigner(key));
    provider.answer(
        "/token",
        "{'token_type':'Bearer','access_token':'a','id_token':'" + token.serialize() + "'}");
    return send(
        to("/ui/oidc/callback?session_state=1&iss=x&code=c&state=" + asked.text("state"))
            .header("Cookie", header(login, "Set-Cookie").split(";")[0]));
  }

  private static String header(HttpResponse<String> response, String name) {
    return response
        .headers()
        .firstValue(name)
        .orElseThrow(() -> new AssertionError(response.body()));
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(skep.resolve(path));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }
}
