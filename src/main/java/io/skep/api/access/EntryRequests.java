package io.skep.api.access;

import io.skep.access.Kind;
import io.skep.access.Needs;
import io.skep.access.Verb;
import io.skep.api.exec.ExecConfig;
import io.skep.api.exec.TaskContainer;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.run.RunRoutes;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.OneOff;
import io.skep.model.display.Masking;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.orchestrator.oneoff.RunRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Determines the permissions for requests about a container, and for {@code skep run}. */
final class EntryRequests {
  private EntryRequests() {}

  static RequestActions container(RequestContext it) {
    String content = it.rule().method().equals("PUT") ? ", with any content" : "";
    return it.container() == null
        ? ofNoTask(it)
        : ofTask(it, it.container(), false).describedAs(it.request().target().rawQuery() + content);
  }

  static RequestActions exec(RequestContext it) throws IOException {
    if (it.container() == null) {
      return ofNoTask(it);
    }
    ExecConfig exec = ExecConfig.of(it.request());
    return ofTask(it, it.container(), exec.privileged()).describedAs(AskedChanges.of(exec));
  }

  /**
   * A one-off task needs the same rights as an exec in the service. The service's revision is put
   * into the query, so that the request fails if the spec changes after authorization.
   */
  static RequestActions run(RequestContext it) throws IOException {
    Labelled found = it.pinObject();
    IncomingRequest request = it.request();
    RunRequest run = RunRoutes.read(request.json());
    Service service = ObjectLookup.service(it.view(), found.id()).value();
    TaskSpec task = Objects.requireNonNull(service.spec().taskTemplate());
    request.replaceQuery(
        request.query().flag("dryRun") ? "dryRun=true" : "version=" + service.revision());
    ViewReferences references = new ViewReferences(it.view(), it.rights());
    String details = run.details().isEmpty() ? "" : " " + run.details();
    return it.on(found)
        .needing(Needs.toEnter(service.spec(), task, found.labels(), false, references))
        .describedAs(Masking.ON.commandLine(run.cmd()) + details)
        .identifiedBy(Json.line(List.of(run.cmd(), run.env(), run.details(), task)).utf8String());
  }

  private static RequestActions ofNoTask(RequestContext it) {
    boolean enters = it.rule().verbs().contains(Verb.EXEC);
    return it.onAll().needing(enters ? Needs.toEnterPlainContainer() : List.of());
  }

  private static RequestActions ofTask(
      RequestContext it, TaskContainer container, boolean isPrivileged) {
    Task task = container.task();
    Map<String, String> labels = Labelled.task(it.view(), container.id(), task).labels();
    RequestActions verbs =
        RequestActions.about(container.name())
            .needing(it.rule().actions(Kind.SERVICE, labels), _ -> it.asked());
    if (!it.rule().verbs().contains(Verb.EXEC)) {
      return verbs;
    }
    ServiceSpec service =
        it.view()
            .service(OneOff.owner(task.serviceId()))
            .map(each -> each.value().spec())
            .orElse(null);
    return verbs.needing(
        Needs.toEnter(
            service,
            task.spec(),
            labels,
            isPrivileged,
            new ViewReferences(it.view(), it.rights())));
  }
}
