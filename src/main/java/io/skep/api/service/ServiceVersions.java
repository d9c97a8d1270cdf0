package io.skep.api.service;

import io.skep.api.http.ApiException;
import io.skep.api.resource.Versions;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.state.Versioned;

/** Translates the version that a client has read into a revision of the service. */
final class ServiceVersions {
  private ServiceVersions() {}

  /** Returns the revision; throws {@link ApiException} if the version is too old or too new. */
  static long revision(Versioned<Service> entry, long version) {
    Service service = entry.value();
    Automatic last = service.automation().automatic();
    long before = service.revision() - 1;
    if (last != null
        && last.spares(before)
        && version >= last.version()
        && version < entry.desiredIndex()) {
      return before;
    }
    Versions.require(entry, version);
    return service.revision();
  }
}
