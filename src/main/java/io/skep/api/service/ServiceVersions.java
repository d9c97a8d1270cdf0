package io.skep.api.service;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.resource.Versions;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.state.Versioned;

/** Translates the version that a client has read into a revision of the service. */
final class ServiceVersions {
  private ServiceVersions() {}

  /**
   * Returns the revision that the client has seen: the one before the last if only automation has
   * changed the service since, and else the present one.
   */
  static long seenRevision(ApiRequest request, Versioned<Service> entry) {
    String text = request.query().text("version");
    long version = text.matches("\\d{1,18}") ? Long.parseLong(text) : entry.index();
    Automatic last = entry.value().automation().automatic();
    long before = entry.value().revision() - 1;
    return last != null
            && last.spares(before)
            && version >= last.version()
            && version < entry.desiredIndex()
        ? before
        : entry.value().revision();
  }

  /** Throws {@link ApiException} if the version is malformed, too old or too new. */
  static void require(ApiRequest request, Versioned<Service> entry) {
    if (seenRevision(request, entry) == entry.value().revision()) {
      Versions.require(entry, Versions.parse(request, "service"));
    }
  }
}
