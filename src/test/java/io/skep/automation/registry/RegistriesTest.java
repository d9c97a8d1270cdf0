package io.skep.automation.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.automation.DigestRequest;
import io.skep.automation.DigestResponse;
import io.skep.ca.CertificateAuthority;
import io.skep.ca.CertificateRequest;
import io.skep.ca.PemContext;
import io.skep.ca.RootCa;
import io.skep.external.registry.NodeLogins;
import io.skep.testbed.MockRegistry;
import io.skep.testbed.MockRegistry.Reply;
import io.skep.testbed.MockRegistry.Request;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Digests are found without a GET for a manifest. A mock stands for Docker Hub too. */
final class RegistriesTest {
  private static final String DIGEST = "sha256:" + "a".repeat(64);
  private static final DigestResponse FOUND = new DigestResponse.Found(DIGEST);
  private static final String ANNA = "{'username':'anna','password':'sécret'}";
  private static final String BASIC = "Basic YW5uYTpzw6ljcmV0";
  private static final String ALL_SECURE = "{'RegistryConfig':{'InsecureRegistryCIDRs':[]}}";

  @TempDir Path certificates;
  private MockRegistry registry;
  private MockRegistry other;
  private String info = "{}";
  private final List<String> fetched = new ArrayList<>();
  private final RootCa root = RootCa.create(Instant.now(), new SecureRandom());

  @BeforeEach
  void start() throws IOException {
    registry = new MockRegistry();
    other = new MockRegistry();
  }

  @AfterEach
  void noManifestWasFetched() throws IOException {
    registry.close();
    other.close();
    assertThat(registry.manifests("GET") + other.manifests("GET")).isZero();
    assertThat(fetched).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "nginx,/v2/library/nginx/manifests/latest",
    "docker.io/nginx:1,/v2/library/nginx/manifests/1",
    "index.docker.io/library/nginx:1,/v2/library/nginx/manifests/1",
    "team/app:v1.2,/v2/team/app/manifests/v1.2",
    "HOST/app,/v2/app/manifests/latest",
    "HOST/library/a/b:c,/v2/library/a/b/manifests/c"
  })
  void oneHeadAcceptsAllKindsOfManifests(String image, String path) throws Exception {
    registry.reply(request -> Reply.digest(DIGEST));
    assertThat(ask(image.replace("HOST", registry.host()), ANNA)).isEqualTo(FOUND);
    assertThat(registry.requests()).map(Request::target).containsExactly(path);
    Request head = registry.requests().getFirst();
    assertThat(head.authorization()).isEmpty();
    assertThat(head.headers().get("Accept"))
        .contains("image.index.v1", "manifest.list.v2", "image.manifest.v1", "manifest.v2+json");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'Username':'anna','Password':'sécret'} | Found
          {'username':'anna','password':'old'}    | may have expired
          {}                                      | wants credentials
          """)
  void basicAuthenticationFollowsItsChallenge(String credentials, String answer) throws Exception {
    registry.reply(
        request ->
            request.authorization().equals(BASIC)
                ? Reply.digest(DIGEST)
                : Reply.of(401, "WWW-Authenticate: Basic realm=\"a, Bearer\""));
    assertThat(ask(registry.host() + "/app", credentials)).asString().contains(answer);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {}                                      | GET /token?SCOPE
          {'username':'anna','password':'sécret'} | GET /token?SCOPE&account=anna BASIC
          {'identitytoken':'a+b'}                 | POST /token SCOPE&grant_type=refresh_token&client_id=docker&refresh_token=a%2Bb
          {'registrytoken':'granted'}             | ""
          """)
  void aTokenIsFetchedAsTheEngineDoes(String credentials, String expected) throws Exception {
    demandTokens(registry, "http://" + other.host());
    other.reply(
        request ->
            Reply.json(
                request.body().isEmpty() ? "{'token':'granted'}" : "{'access_token':'granted'}"));
    assertThat(ask(registry.host() + "/team/app:1", credentials)).isEqualTo(FOUND);
    assertThat(
            other.requests().stream()
                .map(it -> it.method() + " " + it.target() + " " + it.authorization() + it.body())
                .reduce("", String::concat)
                .strip())
        .isEqualTo(
            expected
                .replace("SCOPE", "scope=repository%3Ateam%2Fapp%3Apull&service=the+registry")
                .replace("BASIC", BASIC));
  }

  @Test
  void aRefusedTokenMeansWrongCredentials() throws Exception {
    demandTokens(registry, "http://" + other.host());
    other.reply(request -> Reply.of(401));
    assertThat(ask(registry.host() + "/app", ANNA))
        .isInstanceOf(DigestResponse.Refused.class)
        .asString()
        .contains("may have expired", "--with-registry-auth");
  }

  @Test
  void aRedirectKeepsTheCredentialsOnlyAtTheRegistry() throws Exception {
    registry.reply(
        request ->
            !request.authorization().equals(BASIC)
                ? Reply.of(401, "WWW-Authenticate: Basic")
                : Reply.of(
                    307,
                    request.target().startsWith("/v2")
                        ? "Location: /moved"
                        : "Location: http://" + other.host() + "/manifests/1"));
    other.reply(request -> Reply.digest(DIGEST));
    assertThat(ask(registry.host() + "/app", ANNA)).isEqualTo(FOUND);
    assertThat(other.requests()).map(Request::authorization).containsExactly("");
  }

  @Test
  void theTargetOfARedirectGetsOnlyAnonymousTokens() throws Exception {
    registry.reply(request -> Reply.of(302, "Location: http://" + other.host() + "/manifests/1"));
    demandTokens(other, "http://" + other.host());
    assertThat(ask(registry.host() + "/app", ANNA)).isEqualTo(FOUND);
    assertThat(other.requests())
        .map(Request::authorization)
        .containsExactly("", "", "Bearer granted");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          404 | X: y                        | Failed      | does not have this tag
          500 | X: y                        | Failed      | status 500
          429 | Retry-After: 120            | Throttled   | PT2M
          429 | Retry-After: soon           | Throttled   | PT0S
          503 | Retry-After: Thu, 01 Jan 2026 01:00:00 GMT | Throttled | PT1H
          405 | X: y                        | NeedsEngine | status 405
          200 | X: y                        | NeedsEngine | no Docker-Content-Digest
          200 | Docker-Content-Digest: a b  | NeedsEngine | no Docker-Content-Digest
          401 | WWW-Authenticate: Negotiate | NeedsEngine | neither token nor basic
          401 | WWW-Authenticate: Bearer    | NeedsEngine | cannot be used
          302 | Location: /again            | NeedsEngine | more than 5 times
          302 | Location: file:///x         | NeedsEngine | cannot be used
          """)
  void onlyWhatHeadCannotTellIsLeftToTheEngine(int status, String header, String kind, String words)
      throws Exception {
    registry.reply(request -> Reply.of(status, header, "Date: Thu, 01 Jan 2026 00:00:00 GMT"));
    assertThat(ask(registry.host() + "/app", "{}")).asString().startsWith(kind).contains(words);
  }

  @Test
  void theEngineIsAskedOnlyOnDemand() throws Exception {
    assertThat(registries().digest(new DigestRequest(1, "app:1", "", true))).isEqualTo(FOUND);
    assertThat(fetched).containsExactly("app:1");
    assertThat(registry.requests()).isEmpty();
    fetched.clear();
  }

  @Test
  void aMirrorIsAskedBeforeDockerHubAndGetsNoCredentials() throws Exception {
    info = "{'RegistryConfig':{'Mirrors':['http://" + other.host() + "/']}}";
    other.reply(request -> Reply.digest(DIGEST));
    assertThat(ask("nginx", ANNA)).isEqualTo(FOUND);
    assertThat(registry.requests()).isEmpty();

    other.reply(request -> Reply.of(401, "WWW-Authenticate: Basic"));
    registry.reply(request -> Reply.digest(DIGEST));
    assertThat(ask("nginx", ANNA)).isEqualTo(FOUND);
    assertThat(other.requests()).map(Request::authorization).containsExactly("", "");
  }

  @Test
  void aSecureRegistryIsNeverAskedInPlainText() throws Exception {
    info = ALL_SECURE;
    assertThat(ask(registry.host() + "/app", ANNA)).isInstanceOf(DigestResponse.NeedsEngine.class);
    try (MockRegistry secured = secured(false)) {
      trust(secured);
      demandTokens(secured, "http://" + registry.host());
      assertThat(ask(secured.host() + "/app", ANNA)).asString().contains("leads to plain HTTP");
    }
    assertThat(registry.requests()).isEmpty();
  }

  @Test
  void anUnknownAuthorityIsAcceptedOnlyFromAnInsecureRegistry() throws Exception {
    try (MockRegistry secured = secured(false)) {
      assertThat(ask(secured.host() + "/app", "{}")).isEqualTo(FOUND);
      info = ALL_SECURE;
      assertThat(ask(secured.host() + "/app", "{}")).isInstanceOf(DigestResponse.NeedsEngine.class);
      trust(secured);
      assertThat(ask(secured.host() + "/app", "{}")).isEqualTo(FOUND);
    }
  }

  @Test
  void theEnginesClientCertificateIsShown() throws Exception {
    info = ALL_SECURE;
    try (MockRegistry secured = secured(true)) {
      Path folder = trust(secured);
      assertThat(ask(secured.host() + "/app", "{}")).isInstanceOf(DigestResponse.NeedsEngine.class);
      CertificateRequest client = CertificateRequest.create(new SecureRandom());
      Files.writeString(folder.resolve("client.cert"), signed(client, List.of()));
      Files.writeString(folder.resolve("client.key"), client.key());
      assertThat(ask(secured.host() + "/app", "{}")).isEqualTo(FOUND);
    }
  }

  @Test
  void theEnginesProxyIsUsed() throws Exception {
    info =
        "{'HttpProxy':'@','HttpsProxy':'http://@','RegistryConfig':{'IndexConfigs':{'registry.test':{'Secure':false}}}}"
            .replace("@", other.host());
    other.reply(it -> it.method().equals("CONNECT") ? Reply.of(502) : Reply.digest(DIGEST));
    assertThat(ask("registry.test/app", "{}")).isEqualTo(FOUND);
    assertThat(other.requests())
        .map(Request::target)
        .containsExactly("registry.test:443", "http://registry.test/v2/app/manifests/latest");
  }

  @ParameterizedTest
  @CsvSource({
    "a.test,'',false",
    "localhost,'',true",
    "a.test,*,true",
    "b.a.test,'x, A.test',true",
    "ba.test,a.test,false",
    "a.test,.a.test,false",
    "b.a.test,*.a.test,true",
    "a.test,a.test:443,true",
    "a.test:5000,a.test:443,false",
    "192.0.2.7,192.0.2.0/29,true",
    "192.0.2.8,192.0.2.0/29,false",
    "[2001:db8::1],2001:db8::/32,true"
  })
  void noProxyIsReadAsGoDoes(String host, String noProxy, boolean direct) {
    assertThat(new Proxies("", "127.0.0.1:3128", noProxy).select(URI.create("https://" + host)))
        .map(Proxy::type)
        .containsExactly(direct ? Proxy.Type.DIRECT : Proxy.Type.HTTP);
  }

  private static void demandTokens(MockRegistry mock, String realm) {
    String challenge =
        "WWW-Authenticate: Basic realm=x, Bearer realm=\"%s/token\",service=\"the registry\""
            .formatted(realm);
    mock.reply(
        request -> {
          if (request.target().startsWith("/token")) {
            return Reply.json("{'token':'granted'}");
          }
          return request.authorization().equals("Bearer granted")
              ? Reply.digest(DIGEST)
              : Reply.of(401, challenge);
        });
  }

  private MockRegistry secured(boolean wantsCertificate) throws IOException {
    CertificateRequest server = CertificateRequest.create(new SecureRandom());
    MockRegistry secured =
        MockRegistry.secured(
            PemContext.of(root.certificate(), signed(server, List.of("127.0.0.1")), server.key()),
            wantsCertificate);
    secured.reply(request -> Reply.digest(DIGEST));
    return secured;
  }

  private String signed(CertificateRequest request, List<String> hosts) {
    Instant now = Instant.now();
    return CertificateAuthority.of(root.certificate(), root.key())
        .signForApi(request.request(), "test", hosts, now, now.plus(Duration.ofDays(1)));
  }

  private Path trust(MockRegistry secured) throws IOException {
    Path folder = Files.createDirectory(certificates.resolve(secured.host()));
    Files.writeString(folder.resolve("ca.crt"), root.certificate());
    return folder;
  }

  private DigestResponse ask(String image, String credentials) throws InterruptedException {
    String header = Base64.getUrlEncoder().encodeToString(json(credentials));
    return registries().digest(new DigestRequest(1, image, header, false));
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private Registries registries() {
    RegistryEngine engine =
        new RegistryEngine() {
          @Override
          public byte[] info() {
            return json(info);
          }

          @Override
          public String fetchDigest(String image, String credentials) {
            fetched.add(image);
            return DIGEST;
          }
        };
    return new Registries(
        engine, NodeLogins.NONE, certificates, URI.create("http://" + registry.host()));
  }
}
