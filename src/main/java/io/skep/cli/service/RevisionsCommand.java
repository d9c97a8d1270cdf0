package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.ArchiveEnd;
import io.skep.cli.output.RevealOption;
import io.skep.cli.output.Table;
import io.skep.cli.output.TimeText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep revisions}: lists the specs that a service has had. */
@Command(
    name = "revisions",
    description = "List the revisions of a service: who changed what and when, and the outcome.")
public final class RevisionsCommand implements Callable<Integer> {
  private static final int DEFAULT_PAGE_SIZE = 50;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final RevealOption reveal = new RevealOption(); // shows credentials unmasked

  @Parameters(
      paramLabel = "SERVICE",
      description = "the service's name or ID, also of a removed service")
  String service = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "list the newest N lines, up to 1000 (default: 50; with --json, all)")
  @Nullable Integer limit;

  @Option(names = "--before", paramLabel = "N", description = "list what came before revision N")
  @Nullable Long before;

  @Option(names = "--all", description = "list all lines")
  boolean all;

  @Option(
      names = "--fold",
      negatable = true,
      description =
          "show consecutive scheduled runs or scalings as one line (default: yes; with --json, no)")
  @Nullable Boolean fold;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    if (all && (limit != null || before != null || (apiClientOptions.json && shouldFold()))) {
      throw new ParameterException(
          spec.commandLine(), "--all does not go with --limit, --before or --json --fold");
    }
    try (ApiClient apiClient = apiClientOptions.connect()) {
      RevisionPages pages = new RevisionPages(apiClient, service, reveal);
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        apiClient.print(pages.path(before, limit, shouldFold()), out);
      } else {
        printTable(pages, out);
      }
      out.flush();
      apiClient.printReusedNameHint(service, spec.commandLine().getErr());
      return 0;
    }
  }

  /** Whether to merge consecutive scheduled runs or scalings; by default not in JSON. */
  private boolean shouldFold() {
    return fold == null ? !apiClientOptions.json : fold;
  }

  private void printTable(RevisionPages pages, PrintWriter out) {
    int size =
        all ? RevisionPages.MAX_PAGE_SIZE : Objects.requireNonNullElse(limit, DEFAULT_PAGE_SIZE);
    List<String[]> rows = new ArrayList<>();
    Long next = before;
    do {
      List<String[]> page = new ArrayList<>();
      next = pages.read(next, size, shouldFold(), revision -> page.add(row(revision)));
      rows.addAll(0, page);
    } while (all && next != null);
    Table table = new Table("REVISION", "TIME", "BY", "HOW", "ROLLOUT", "WHAT CHANGED");
    rows.forEach(table::add);
    table.print(out);
    out.flush();
    if (next != null && pages.hasAny(next, DEFAULT_PAGE_SIZE, shouldFold())) {
      PrintWriter err = spec.commandLine().getErr();
      err.println("There are earlier revisions; list them with --before " + next + " or --all.");
      err.flush();
    } else if (rows.isEmpty() || !rows.getFirst()[0].matches("1(-.*)?")) {
      // The list does not begin at revision 1, perhaps because older events were archived.
      ArchiveEnd.of(pages.apiClient())
          .ifPresent(end -> end.warnIncomplete(spec.commandLine().getErr()));
    }
  }

  private static String[] row(JsonNode revision) {
    JsonNode first = revision.at("/folded/firstRevision");
    JsonNode firstTime = revision.at("/folded/firstTime");
    return new String[] {
      (first.isNumber() ? first.asText() + "-" : "") + revision.path("revision").asText(),
      TimeText.dateTime(revision.path("time").asText()),
      principalName(revision.path("principal").asText())
          + (revision.has("approver")
              ? " (approved by " + revision.path("approver").asText() + ")"
              : ""),
      describeOrigin(revision),
      rolloutOutcome(revision),
      revision.path("changed").asText()
          + (firstTime.isTextual() ? ", since " + TimeText.dateTime(firstTime.asText()) : "")
    };
  }

  /** Returns the ROLLOUT column. A revision has "sameAs" if it restores that earlier revision. */
  private static String rolloutOutcome(JsonNode revision) {
    JsonNode mode = revision.at("/spec/Mode");
    if (mode.has("ReplicatedJob") || mode.has("GlobalJob")) {
      return "-"; // A job has no rollout, though its rollback stays "started" forever.
    }
    if (revision.path("superseded").asBoolean()) {
      return "superseded";
    }
    String state = revision.at("/updateStatus/State").asText("-");
    // The rollback itself is the next revision, so for this revision it marks the end.
    boolean wasRolledBack = !revision.has("sameAs") && state.equals("rollback_started");
    return wasRolledBack ? "rolled back" : state.replace('_', ' ');
  }

  /** The name within a principal: {@code root} for {@code user:root(0)@ID}. */
  private static String principalName(String principal) {
    return principal.replaceFirst("^[a-z]+:", "").replaceFirst("@[^@.]*$", "").replace("(0)", "");
  }

  private static String describeOrigin(JsonNode revision) {
    if (revision.has("sameAs")) {
      return "back to " + revision.path("sameAs").asText();
    }
    return switch (revision.path("automatic").asText()) {
      case "run" -> "run";
      case "scaling" -> "scaled";
      case "rebalance" -> "rebalanced";
      default -> revision.path("origin").asText().replace('_', ' ');
    };
  }
}
