package io.skep.api.service;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.resource.Versions;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.state.Versioned;

/** Maps the {@code Version.Index} that a client sends with an update to a revision of the spec. */
final class ServiceVersions {
  private ServiceVersions() {}

  /**
   * Returns the revision that the client's update is based on: the previous one if only a scheduled
   * run or an autoscaling has changed the service since the client read it, else the current one.
   */
  static long baseRevision(ApiRequest request, Versioned<Service> entry) {
    String text = request.query().text("version");
    long version = text.matches("\\d{1,18}") ? Long.parseLong(text) : entry.index();
    // null unless automation updated it
    Automatic lastAutomatic = entry.value().automation().automatic();
    long previous = entry.value().revision() - 1;
    // Accept a version from lastAutomatic.version() until the last spec change, desiredIndex().
    return lastAutomatic != null
            && lastAutomatic.allowsUpdateFrom(previous)
            && version >= lastAutomatic.version()
            && version < entry.desiredIndex()
        ? previous
        : entry.value().revision();
  }

  /** Throws {@link ApiException} if the version is malformed, too old or too new. */
  static void require(ApiRequest request, Versioned<Service> entry) {
    if (baseRevision(request, entry) == entry.value().revision()) {
      Versions.requireCurrent(entry, Versions.parse(request, "service"));
    }
  }
}
