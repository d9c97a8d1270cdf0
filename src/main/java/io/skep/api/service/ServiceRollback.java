package io.skep.api.service;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.api.resource.Versions;
import io.skep.audit.history.Revision;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.RevertService;
import io.skep.model.ServiceId;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.RollbackLogin;
import io.skep.state.SwarmView;
import java.util.concurrent.CompletionStage;

/** Returns a service to any of its revisions, with the same checks as for an update. */
public final class ServiceRollback {
  private ServiceRollback() {}

  /**
   * Rolls back; the response is the same as for an update. Refusals are thrown or fail the stage.
   */
  public static CompletionStage<ApiResponse> to(
      ActiveSwarm swarm, ApiRequest request, String asked, Revision revision) {
    RevertService command = command(swarm.view().current(), request, asked, revision);
    ServiceId id = ObjectLookup.service(swarm.view().current(), asked).id();
    if (request.isDryRun()) {
      return DryRun.of(swarm, id, command, request);
    }
    return swarm
        .commands()
        .service(id, command, ErrorResponses.meta(request))
        .thenApply(
            commandResult -> {
              ErrorResponses.requireDone(commandResult);
              return ServiceChanges.updated();
            });
  }

  /** Creates the command for this rollback. */
  static RevertService command(
      SwarmView view, ApiRequest request, String asked, Revision revision) {
    Found<ServiceId, Service> found = ObjectLookup.service(view, asked);
    long seen =
        request.query().text("version").isEmpty()
            ? found.value().revision()
            : ServiceVersions.revision(found.entry(), Versions.parse(request, "service"));
    UpdateStatus status =
        new UpdateStatus(
            UpdateState.ROLLBACK_STARTED,
            request.receivedAt(),
            null,
            "manually requested rollback");
    return new RevertService(
        revision.spec(),
        revision.number(),
        seen,
        status,
        RollbackLogin.stays(view, found.id(), revision.spec())
            ? found.value().registryAuth()
            : revision.registryAuth());
  }
}
