package io.skep.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.ca.CertificateRequest;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Lifetime;
import io.skep.cli.consent.Consent;
import io.skep.cli.output.Table;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.external.files.TextFile;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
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

/**
 * {@code skep access}: manages roles, grants, credentials and second-person approvals. Commands
 * with a {@link Consent} support {@code --dry-run} and may ask for confirmation.
 */
@Command(
    name = "access",
    description = {
      "Manage access control. The root user of a manager is always admin.",
      "A RULE is VERBS:KINDS[:LABELS], such as read,update:service:team=a.",
      "Verbs: read, logs, create, update, delete, use, exec, privileged, approve, or *.",
      "Kinds: service, node, network, secret, config, swarm, history, access,"
          + " cluster-volume, container, image, volume, host, or *."
    })
public final class AccessCommand {
  private static final String PATH = "/skep/v1/access";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Command(
      description =
          "Turn access control on, permanently. Requests that no role allows are then"
              + " denied, also for users of the socket other than root.")
  void enable(@Mixin ApiClientOptions options, @Mixin Consent consent) {
    if (!consent.confirm("turn access control on for good, and deny what no role allows")) {
      return;
    }
    postAndPrint(
        options,
        "/enable",
        Map.of(),
        "Access control is on. Next: skep access grant NAME viewer|operator|admin");
  }

  @Command(description = "List roles, grants, access tokens and client certificates.")
  void ls(@Mixin ApiClientOptions options) {
    JsonNode policy = get(options, "");
    options.print(
        spec,
        policy,
        out -> {
          out.println("Access control is " + (policy.path("enabled").asBoolean() ? "on." : "off."));
          out.println(
              "A second person is needed for: the label io.skep.approval=required "
                  + joinWithSpaces(policy.path("protection")));
          for (Table table :
              List.of(
                  tableOfLists(policy.path("roles"), "ROLE", "RULES"),
                  tableOfLists(policy.path("grants"), "SUBJECT", "ROLES"),
                  Table.of(policy.path("credentials"), "id", "subject", "type", "expires"))) {
            out.println();
            table.print(out);
          }
        });
  }

  @Command(description = "Show your identity and your permissions.")
  void whoami(@Mixin ApiClientOptions options) {
    JsonNode self = get(options, "/self");
    options.print(
        spec,
        self,
        out ->
            out.println(self.path("subject").asText() + ": " + joinWithSpaces(self.path("rules"))));
  }

  @Command(description = "Create a role or replace its rules. Without rules, remove the role.")
  void role(
      @Mixin ApiClientOptions options,
      @Mixin Consent consent,
      @Parameters(index = "0", paramLabel = "ROLE", description = "the name of the role")
          String role,
      @Parameters(
              index = "1..*",
              arity = "0..*",
              paramLabel = "RULE",
              description = "the rules, each VERBS:KINDS[:LABELS]")
          @Nullable List<String> rules) {
    if (!consent.confirm(
        rules == null ? "remove the role " + role : "set the rules of " + role + " to " + rules)) {
      return;
    }
    postAndPrint(options, "/roles", Map.of("role", role, "rules", orEmpty(rules)), role);
  }

  @Command(description = "Replace the roles of a user or group. Without roles, revoke them all.")
  void grant(
      @Mixin ApiClientOptions options,
      @Mixin Consent consent,
      @Parameters(
              index = "0",
              paramLabel = "SUBJECT",
              description = "the user or group: NAME, unix:USER, oidc:NAME or group:NAME")
          String subject,
      @Parameters(
              index = "1..*",
              arity = "0..*",
              paramLabel = "ROLE",
              description = "the roles, such as viewer, operator or admin")
          @Nullable List<String> roles) {
    if (!consent.confirm(
        "replace all roles of " + subject + " with " + (roles == null ? "none" : roles))) {
      return;
    }
    postAndPrint(options, "/grants", Map.of("subject", subject, "roles", orEmpty(roles)), subject);
  }

  @Command(
      description =
          "Create an access token for SKEP_TOKEN or 'Authorization: Bearer'. It is shown"
              + " only once.")
  void token(@Mixin ApiClientOptions options, @Mixin CredentialOptions credential) {
    JsonNode issued =
        post(
            options,
            "/credentials",
            Map.of("subject", credential.name, "ttlSeconds", credential.ttlSeconds()));
    options.print(spec, issued, out -> out.println(issued.path("token").asText()));
  }

  @Command(
      description =
          "Write a client certificate to a directory for DOCKER_CERT_PATH. An existing"
              + " private key in the directory is reused.")
  void certificate(
      @Mixin ApiClientOptions options,
      @Mixin CredentialOptions credential,
      @Option(
              names = {"-o", "--out"},
              required = true,
              paramLabel = "DIR",
              description = "the directory for ca.pem, cert.pem and key.pem")
          Path directory) {
    try {
      // The signing request is saved, because an approval covers only an identical request.
      Path request = directory.resolve("request.pem");
      if (Files.notExists(directory.resolve("key.pem"))) {
        CertificateRequest generated = CertificateRequest.create(new SecureRandom());
        save(request, generated.request());
        save(directory.resolve("key.pem"), generated.key());
      }
      JsonNode issued =
          post(
              options,
              "/credentials",
              Map.of(
                  "subject",
                  credential.name,
                  "ttlSeconds",
                  credential.ttlSeconds(),
                  "request",
                  TextFile.readAscii(request)));
      save(directory.resolve("ca.pem"), issued.path("ca").asText());
      save(directory.resolve("cert.pem"), issued.path("certificate").asText());
      options.print(
          spec,
          issued,
          out ->
              out.println(
                  "export DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=" + directory.toAbsolutePath()));
    } catch (IOException e) {
      throw new CommandFailed("--out: " + e);
    }
  }

  @Command(description = "Print the CA certificate with which clients verify the managers.")
  void ca(@Mixin ApiClientOptions options) {
    JsonNode ca = get(options, "").path("ca");
    if (ca.isNull()) {
      throw new CommandFailed("access control is off: run 'skep access enable'");
    }
    options.print(spec, ca, out -> out.print(ca.asText()));
  }

  @Command(
      name = "rotate-ca",
      description =
          "Replace the CA of clients, as after a restore from an export. All client"
              + " certificates end; tokens stay valid.")
  void rotateCa(
      @Mixin ApiClientOptions options,
      @Mixin Consent consent,
      @Option(names = "--force", description = "also if client certificates are still valid")
          boolean force) {
    if (!consent.confirm("replace the CA of clients, and end all client certificates")) {
      return;
    }
    JsonNode rotated = post(options, "/rotate-ca?force=" + force, Map.of());
    options.print(
        spec,
        rotated,
        out -> {
          out.println("The CA is replaced. Give all remote clients the new one: skep access ca");
          if (!rotated.path("revoked").isEmpty()) {
            out.println(
                "These users need new certificates: " + joinWithSpaces(rotated.path("revoked")));
          }
        });
  }

  @Command(
      description = "Revoke an access token or client certificate, and close its open streams.")
  void revoke(
      @Mixin ApiClientOptions options,
      @Mixin Consent consent,
      @Parameters(paramLabel = "ID", description = "the ID that 'skep access ls' shows")
          String id) {
    if (!consent.confirm("revoke the credential " + id)) {
      return;
    }
    delete(options, "/credentials/", id);
  }

  private void delete(ApiClientOptions options, String path, String id) {
    try (ApiClient api = options.connect()) {
      options.print(
          spec,
          api.call(Request.Method.DELETE, PATH + path + UrlText.encode(id), ""),
          out -> out.println(id));
    }
  }

  @Command(
      description = "Replace the rules that say which requests need a second person's approval.")
  void protect(
      @Mixin ApiClientOptions options,
      @Mixin Consent consent,
      @Parameters(
              arity = "0..*",
              paramLabel = "RULE",
              description = "the rules, such as delete:node; none removes all rules")
          @Nullable List<String> rules) {
    if (!consent.confirm(
        "replace all rules for approvals with " + (rules == null ? "none" : rules))) {
      return;
    }
    postAndPrint(
        options,
        "/protection",
        Map.of("rules", orEmpty(rules)),
        "Protected: " + (rules == null ? "nothing" : String.join(" ", rules)));
  }

  @Command(description = "List the requests that wait for a second person, or to be repeated.")
  void approvals(
      @Mixin ApiClientOptions options,
      @Option(
              names = {"-a", "--all"},
              description = "also those that were used, withdrawn or rejected")
          boolean all) {
    JsonNode list = get(options, all ? "/approvals?all=true" : "/approvals");
    options.print(spec, list, out -> ApprovalText.print(list, out));
  }

  @Command(
      description = "Approve another person's request. It may then succeed once, within an hour.")
  void approve(
      @Mixin ApiClientOptions options,
      @Mixin Consent consent,
      @Parameters(paramLabel = "ID", description = "the ID that 'skep access approvals' shows")
          String id) {
    if (!consent.confirm("approve the request " + id)) {
      return;
    }
    JsonNode approved = post(options, "/approvals/" + UrlText.encode(id), Map.of());
    options.print(spec, approved, out -> ApprovalText.printApproved(approved, out));
  }

  @Command(description = "Reject another person's request.")
  void reject(
      @Mixin ApiClientOptions options,
      @Mixin Consent consent,
      @Parameters(paramLabel = "ID", description = "the ID that 'skep access approvals' shows")
          String id,
      @Option(
              names = "--reason",
              paramLabel = "TEXT",
              defaultValue = "",
              description = "what to tell that person")
          String reason) {
    if (!consent.confirm("reject the request " + id)) {
      return;
    }
    postAndPrint(
        options, "/approvals/" + UrlText.encode(id) + "/reject", Map.of("reason", reason), id);
  }

  @Command(description = "Withdraw your request, or an approval that has not been used yet.")
  void withdraw(
      @Mixin ApiClientOptions options,
      @Mixin Consent consent,
      @Parameters(paramLabel = "ID", description = "the ID that 'skep access approvals' shows")
          String id) {
    if (!consent.confirm("withdraw the request " + id)) {
      return;
    }
    delete(options, "/approvals/", id);
  }

  static final class CredentialOptions {
    @Parameters(paramLabel = "NAME", description = "the user to whom the credential is issued")
    String name = "";

    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        defaultValue = "90d",
        description = "how long the credential is valid (default: 90d)")
    String ttl = "";

    long ttlSeconds() {
      return Lifetime.parse("ttl", ttl).toSeconds();
    }
  }

  private static void save(Path file, String text) throws IOException {
    Files.createDirectories(Directories.parent(file));
    AtomicFile.replaceForUser(file, text.getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> orEmpty(@Nullable List<String> values) {
    return values == null ? List.of() : values;
  }

  private static String joinWithSpaces(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).collect(Collectors.joining(" "));
  }

  private static Table tableOfLists(JsonNode lists, String... titles) {
    Table table = new Table(titles);
    lists.forEachEntry((name, list) -> table.add(name, joinWithSpaces(list)));
    return table;
  }

  private static JsonNode get(ApiClientOptions options, String path) {
    try (ApiClient api = options.connect()) {
      return api.get(PATH + path);
    }
  }

  /** Posts the body with sorted fields, because an approval covers only an identical body. */
  private static JsonNode post(ApiClientOptions options, String path, Map<String, ?> body) {
    try (ApiClient api = options.connect()) {
      return api.post(PATH + path, PlainJson.MAPPER.valueToTree(new TreeMap<>(body)));
    }
  }

  private void postAndPrint(
      ApiClientOptions options, String path, Map<String, ?> body, String successMessage) {
    options.print(spec, post(options, path, body), out -> out.println(successMessage));
  }
}
