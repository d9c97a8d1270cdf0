package io.skep.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.ca.AtomicFile;
import io.skep.ca.CertificateRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep access}. */
@Command(
    name = "access",
    description = {
      "Decide who may use the API, and for what. The root user of a manager is always admin.",
      "A RULE is VERBS:KINDS[:LABELS], such as read,update:service:team=a.",
      "Verbs: read logs create update delete use exec privileged approve, or *.",
      "Kinds: service node network secret config swarm history access container image volume host, or *."
    })
final class AccessCommand {
  private static final String PATH = "/skep/v1/access";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Command(
      description = "Deny all that no role allows from now on, also to other users of the socket.")
  void enable(@Mixin ApiClientOptions options) {
    change(
        options,
        "/enable",
        Map.of(),
        "Access control is on. Next: skep access grant NAME viewer|operator|admin");
  }

  @Command(description = "Show roles, who has them, tokens and certificates.")
  void ls(@Mixin ApiClientOptions options) {
    JsonNode policy = get(options, "");
    options.print(
        spec,
        policy,
        out -> {
          out.println("Access control is " + (policy.path("enabled").asBoolean() ? "on." : "off."));
          out.println(
              "A second person is needed for: the label io.skep.approval=required "
                  + words(policy.path("protection")));
          for (Table table :
              List.of(
                  pairs(policy.path("roles"), "ROLE", "RULES"),
                  pairs(policy.path("grants"), "SUBJECT", "ROLES"),
                  Table.of(policy.path("credentials"), "id", "subject", "type", "expires"))) {
            out.println();
            table.print(out);
          }
        });
  }

  @Command(description = "Show who you are, and what you may do.")
  void whoami(@Mixin ApiClientOptions options) {
    JsonNode self = get(options, "/self");
    options.print(
        spec,
        self,
        out -> out.println(self.path("subject").asText() + ": " + words(self.path("rules"))));
  }

  @Command(description = "Set all rules of a role; with none, remove it.")
  void role(
      @Mixin ApiClientOptions options,
      @Parameters(index = "0", paramLabel = "ROLE") String role,
      @Parameters(index = "1..*", arity = "0..*", paramLabel = "RULE")
          @Nullable List<String> rules) {
    change(options, "/roles", Map.of("role", role, "rules", orNone(rules)), role);
  }

  @Command(description = "Set all roles of a subject; with none, take them away.")
  void grant(
      @Mixin ApiClientOptions options,
      @Parameters(
              index = "0",
              paramLabel = "SUBJECT",
              description = "NAME, unix:USER, oidc:NAME or group:NAME")
          String subject,
      @Parameters(index = "1..*", arity = "0..*", paramLabel = "ROLE")
          @Nullable List<String> roles) {
    change(options, "/grants", Map.of("subject", subject, "roles", orNone(roles)), subject);
  }

  @Command(
      description =
          "Print a new token, for SKEP_TOKEN or 'Authorization: Bearer'. It is shown once.")
  void token(@Mixin ApiClientOptions options, @Mixin Holder holder) {
    JsonNode issued =
        post(
            options,
            "/credentials",
            Map.of("subject", holder.name, "ttlSeconds", holder.seconds()));
    options.print(spec, issued, out -> out.println(issued.path("token").asText()));
  }

  @Command(
      description =
          "Write a client certificate to a folder, for DOCKER_CERT_PATH. A key there is kept.")
  void certificate(
      @Mixin ApiClientOptions options,
      @Mixin Holder holder,
      @Option(
              names = {"-o", "--out"},
              required = true,
              paramLabel = "DIR")
          Path folder) {
    try {
      // Kept, so that the same request can be repeated after its approval.
      Path request = folder.resolve("request.pem");
      if (Files.notExists(folder.resolve("key.pem"))) {
        CertificateRequest fresh = CertificateRequest.create(new SecureRandom());
        save(request, fresh.request());
        save(folder.resolve("key.pem"), fresh.key());
      }
      JsonNode issued =
          post(
              options,
              "/credentials",
              Map.of(
                  "subject",
                  holder.name,
                  "ttlSeconds",
                  holder.seconds(),
                  "request",
                  Files.readString(request)));
      save(folder.resolve("ca.pem"), issued.path("ca").asText());
      save(folder.resolve("cert.pem"), issued.path("certificate").asText());
      options.print(
          spec,
          issued,
          out ->
              out.println(
                  "export DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=" + folder.toAbsolutePath()));
    } catch (IOException e) {
      throw new CommandFailed("--out: " + e);
    }
  }

  @Command(description = "Print the certificate by which clients verify the managers.")
  void ca(@Mixin ApiClientOptions options) {
    JsonNode ca = get(options, "").path("ca");
    if (ca.isNull()) {
      throw new CommandFailed("access control is off: run 'skep access enable'");
    }
    options.print(spec, ca, out -> out.print(ca.asText()));
  }

  @Command(description = "Revoke a token or certificate; its open streams end.")
  void revoke(@Mixin ApiClientOptions options, @Parameters(paramLabel = "ID") String id) {
    try (ApiClient api = options.connect()) {
      options.print(
          spec,
          api.call(Request.Method.DELETE, PATH + "/credentials/" + Paths.part(id), ""),
          out -> out.println(id));
    }
  }

  @Command(description = "Set all rules for what needs a second person, such as delete:node.")
  void protect(
      @Mixin ApiClientOptions options,
      @Parameters(arity = "0..*", paramLabel = "RULE") @Nullable List<String> rules) {
    change(options, "/protection", Map.of("rules", orNone(rules)), "Protected: " + orNone(rules));
  }

  @Command(description = "List the requests that need a second person.")
  void approvals(@Mixin ApiClientOptions options) {
    JsonNode all = get(options, "/approvals");
    options.print(spec, all, Table.of(all, "id", "subject", "approver", "request")::print);
  }

  @Command(description = "Let the request of another person pass, for an hour.")
  void approve(@Mixin ApiClientOptions options, @Parameters(paramLabel = "ID") String id) {
    JsonNode approved = post(options, "/approvals/" + Paths.part(id), Map.of());
    options.print(
        spec,
        approved,
        out ->
            out.println(
                approved.path("subject").asText()
                    + " may now: "
                    + approved.path("request").asText()));
  }

  /** Who gets a credential, and for how long. */
  static final class Holder {
    @Parameters(paramLabel = "NAME")
    String name = "";

    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        defaultValue = "90d",
        description = "how long it is valid (default: 90d)")
    String ttl = "";

    long seconds() {
      return TokenCommand.lifetime("ttl", ttl).toSeconds();
    }
  }

  private static void save(Path file, String text) throws IOException {
    AtomicFile.replace(file, text.getBytes(StandardCharsets.UTF_8), AtomicFile.PRIVATE);
  }

  private static List<String> orNone(@Nullable List<String> given) {
    return given == null ? List.of() : given;
  }

  private static String words(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).collect(Collectors.joining(" "));
  }

  private static Table pairs(JsonNode lists, String... titles) {
    Table table = new Table(titles);
    lists.forEachEntry((name, list) -> table.add(name, words(list)));
    return table;
  }

  private static JsonNode get(ApiClientOptions options, String path) {
    try (ApiClient api = options.connect()) {
      return api.get(PATH + path);
    }
  }

  /** Sorts the fields, as an approval is for the same body. */
  private static JsonNode post(ApiClientOptions options, String path, Map<String, ?> body) {
    try (ApiClient api = options.connect()) {
      return api.post(PATH + path, ApiClient.JSON.valueToTree(new TreeMap<>(body)));
    }
  }

  private void change(ApiClientOptions options, String path, Map<String, ?> body, String done) {
    options.print(spec, post(options, path, body), out -> out.println(done));
  }
}
