package io.skep.api.revision;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.audit.history.Revision;
import io.skep.audit.history.RevisionPage.Entry;
import io.skep.audit.history.RevisionPage.Series;
import io.skep.audit.history.SpecDiff;
import io.skep.entity.service.Automatic;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Renders one entry in the list of a service's revisions: a single revision, or a series of
 * automatic revisions (scheduled runs or scalings) folded into one entry.
 */
final class RevisionJson {
  private RevisionJson() {}

  /** {@code before} is the revision to compare with; null if the client may read no earlier one. */
  static ObjectNode of(
      Entry entry, @Nullable Revision before, long newestRevision, Differences differ) {
    Revision revision = entry.revision();
    ObjectNode json = Json.object();
    json.put("revision", revision.number());
    json.put("index", revision.index());
    json.put("time", revision.meta().time().toString());
    json.put("principal", revision.meta().principal().toString());
    if (revision.meta().approver() != null) {
      json.put("approver", revision.meta().approver());
    }
    json.put("cause", revision.meta().cause().toString());
    json.put("origin", revision.origin().name().toLowerCase(Locale.ROOT));
    if (revision.restoredRevision() != null) { // the target of a rollback
      json.put("sameAs", revision.restoredRevision());
    }
    Automatic.Kind automatic = revision.automatic();
    if (automatic != null) {
      json.put("automatic", automatic.name().toLowerCase(Locale.ROOT));
    }
    json.put(
        "changesApplication",
        revision.changesApplication() // false for job runs and scalings
            && (before == null || !before.spec().equals(revision.spec())));
    Series series = entry.series();
    if (series != null) {
      json.set("folded", seriesJson(series, revision));
    }
    if (revision.rolloutStatus() != null) {
      json.set("updateStatus", DockerMapper.tree(revision.rolloutStatus()));
    }
    if (revision.isSuperseded(newestRevision)) {
      json.put("superseded", true);
    }
    JsonNode spec = DockerMapper.tree(revision.spec());
    json.set("spec", spec);
    json.put("changed", changeSummary(entry, before, differ));
    json.set(
        "differences",
        Difference.json(
            before == null ? List.of() : differ.between(before.spec(), revision.spec())));
    json.set(
        "changes",
        SpecDiff.of(before == null ? Json.object() : DockerMapper.tree(before.spec()), spec));
    return json;
  }

  private static ObjectNode seriesJson(Series series, Revision last) {
    ObjectNode json = Json.object().put("count", last.number() - series.first() + 1);
    json.put("firstRevision", series.first());
    Instant firstTime = series.startedAt();
    return firstTime == null ? json : json.put("firstTime", firstTime.toString());
  }

  private static String changeSummary(Entry entry, @Nullable Revision before, Differences differ) {
    Revision last = entry.revision();
    Series series = entry.series();
    // Earlier revisions existed, but history retention has removed them from the log.
    if (entry.before() == null && (series == null ? last.number() : series.first()) > 1) {
      return "the archive has the differences";
    }
    if (series == null || before == null) {
      return last.describeChanges(before, differ);
    }
    long count = last.number() - series.first() + 1;
    return last.automatic() == Automatic.Kind.RUN
        ? count + " runs"
        : "%s scalings, replicas %s -> %s"
            .formatted(
                count, before.spec().replicas().orElse(0L), last.spec().replicas().orElse(0L));
  }
}
