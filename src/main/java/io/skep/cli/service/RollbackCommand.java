package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.KnownServices;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.output.RevealOption;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep rollback}: returns a service to any of its revisions. */
@Command(
    name = "rollback",
    description = "Roll a service back to any earlier revision; 'skep revisions' lists them.")
public final class RollbackCommand implements Callable<Integer> {
  private static final int PAGE_SIZE = 5;
  private static final int HTTP_NOT_FOUND = 404;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();

  @Parameters(paramLabel = "SERVICE", description = "the service's name or ID")
  String service = "";

  @Option(
      names = "--revision",
      paramLabel = "N",
      description =
          "the revision to go back to (default: the one before the last change,"
              + " not counting runs and scalings)")
  @Nullable Long revision;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      String path = "/skep/v1/services/" + UrlText.encode(service);
      long target =
          revision == null
              ? lastChange(new RevisionPages(apiClient, service, new RevealOption())) - 1
              : revision;
      // ACTS: in a script, the command runs without asking.
      if (consent.needsPreview(WhenScripted.ACTS)) {
        JsonNode plan =
            apiClient.call(
                Request.Method.POST, path + "/rollback?dryRun=true&revision=" + target, "");
        PlanText.print(consent.previewWriter(), plan);
        if (!consent.isConfirmed("Roll back to revision " + target + "?", WhenScripted.ACTS)) {
          apiClientOptions.print(spec, plan, _ -> {});
          return 0;
        }
      }
      try (Response response =
          apiClient.send(Request.Method.POST, path + "/rollback?revision=" + target, "")) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(
            apiClientOptions.json
                ? PlainJson.MAPPER
                    .createObjectNode()
                    .put("service", service)
                    .put("revision", target)
                : service + ": rolling back to revision " + target);
        out.flush();
        return response.getStatusCode() < 300 ? 0 : 1;
      }
    } catch (CommandFailed failure) {
      if (failure.status() == HTTP_NOT_FOUND && isStackName()) {
        throw new CommandFailed(
            "%s is a stack, not a service; to revert its last deployment, run 'skep undo --stack %s'"
                .formatted(service, service),
            HTTP_NOT_FOUND);
      }
      throw failure;
    }
  }

  private boolean isStackName() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      KnownServices known = KnownServices.of(apiClient);
      return !known.ofStack(service).isEmpty()
          && known.all().stream().noneMatch(each -> each.name().equals(service));
    } catch (CommandFailed _) {
      return false;
    }
  }

  /** Returns the last revision that is neither a scheduled job's run nor a change of replicas. */
  private static long lastChange(RevisionPages pages) {
    AtomicReference<JsonNode> last = new AtomicReference<>(MissingNode.getInstance());
    Long next = null;
    do {
      next =
          // true folds series of revisions into one entry; the result is the next page's cursor.
          pages.read(
              next,
              PAGE_SIZE,
              true,
              entry -> {
                if (entry.path("changesApplication").asBoolean(true)) {
                  last.set(entry);
                }
              });
    } while (last.get().isMissingNode() && next != null);
    long number = last.get().path("revision").asLong();
    if (number < 2) {
      throw new CommandFailed("the service has no earlier revision of its application");
    }
    // A revision with "sameAs" is a rollback; with a "system:" principal, Skep made it itself.
    if (last.get().has("sameAs") && last.get().path("principal").asText().startsWith("system:")) {
      throw new CommandFailed(
          "the last update has failed and is already rolled back, by revision %s (expected: --revision N; 'skep revisions' lists them)"
              .formatted(number));
    }
    return number;
  }
}
