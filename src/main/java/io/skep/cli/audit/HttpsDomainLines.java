package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.PastMoment;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints the part of {@code skep why} about the HTTPS domains of a service or a stack. */
final class HttpsDomainLines {
  private static final Pattern SUBJECT = Pattern.compile("(service|stack|deployment) (\\S+).*");

  private HttpsDomainLines() {}

  /** Prints each domain with its certificate's status, unless a past state is being shown. */
  static void print(PrintWriter out, ApiClient api, JsonNode explanation) {
    Matcher subject = SUBJECT.matcher(explanation.path("subject").asText());
    // The environment variable is set when a past state is being shown.
    if (!subject.matches() || !System.getenv().getOrDefault(PastMoment.AS_OF_ENV, "").isEmpty()) {
      return;
    }
    String kind = subject.group(1).equals("service") ? "service" : "stack";
    JsonNode response;
    try {
      response = api.get("/skep/v1/domains?" + kind + "=" + UrlText.encode(subject.group(2)));
    } catch (CommandFailed _) {
      return; // The manager runs an older release, or has no leader.
    }
    for (JsonNode site : response.path("domains")) {
      out.printf(
          "  https://%s  %s%n",
          site.path("domain").asText(), site.at("/certificate/summary").asText());
    }
    String proxy = response.path("proxy").asText(); // the reverse proxy's service
    List<String> states = response.path("domains").findValuesAsText("state");
    if (proxy.isEmpty()) {
      return;
    }
    if (states.contains("unreachable")) {
      out.println("  Next: skep why " + proxy);
    } else if (states.stream().anyMatch(state -> state.matches("missing|expiring|expired"))) {
      out.println("  Next: skep logs " + proxy + "  # shows why no certificate has arrived");
      out.println("  Next: skep restart " + proxy + "  # orders it again");
    }
  }
}
