package io.skep.api.access;

import io.skep.access.Kind;
import io.skep.access.RequiredActions;
import io.skep.access.Verb;
import io.skep.api.exec.ExecConfig;
import io.skep.api.exec.TaskContainer;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.run.RunRoutes;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.OneOffNames;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.orchestrator.oneoff.RunRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Determines the permissions (actions) that a request about a container, or {@code skep run},
 * needs. The description is shown to a second user if the request needs approval, and the approval
 * holds only for the same approval key. The context's rule is that of the request's route, and its
 * container is null unless it is a task's.
 */
final class ContainerAccessRequests {
  private ContainerAccessRequests() {}

  static RequestActions container(RequestContext context) {
    String uploadNote = context.rule().method().equals("PUT") ? ", with any content" : "";
    return context.container() == null
        ? ofStandalone(context)
        : ofTask(context, context.container(), false)
            .describedAs(context.request().target().rawQuery() + uploadNote);
  }

  static RequestActions exec(RequestContext context) throws IOException {
    if (context.container() == null) {
      return ofStandalone(context);
    }
    ExecConfig exec = ExecConfig.of(context.request());
    return ofTask(context, context.container(), exec.privileged())
        .describedAs(ChangeDescriptions.ofExec(exec));
  }

  /**
   * A one-off task needs the same rights as an exec in the service. The service's revision is put
   * into the query, so that the request fails if the spec changes after authorization.
   */
  static RequestActions run(RequestContext context) throws IOException {
    LabelledObject target = context.resolveObject();
    IncomingRequest request = context.request();
    RunRequest run = RunRoutes.parseRequest(request.json());
    Service service = ObjectLookup.service(context.view(), target.id()).value();
    TaskSpec task = Objects.requireNonNull(service.spec().taskTemplate());
    request.replaceQuery(
        request.query().flag("dryRun") ? "dryRun=true" : "version=" + service.revision());
    ViewReferences resolver = new ViewReferences(context.view(), context.rights());
    String details = run.details().isEmpty() ? "" : " " + run.details();
    return context
        .actionsOn(target)
        .requiring(RequiredActions.toExec(service.spec(), task, target.labels(), false, resolver))
        .describedAs(SecretMasking.ON.maskCommandLine(run.cmd()) + details)
        .withApprovalKey(
            Json.line(List.of(run.cmd(), run.env(), run.details(), task)).utf8String());
  }

  private static RequestActions ofStandalone(RequestContext context) {
    boolean isExec = context.rule().verbs().contains(Verb.EXEC);
    return context
        .actionsOnAll()
        .requiring(isExec ? RequiredActions.toEnterStandalone() : List.of());
  }

  private static RequestActions ofTask(
      RequestContext context, TaskContainer container, boolean isPrivileged) {
    Task task = container.task();
    Map<String, String> labels = LabelledObject.task(context.view(), container.id(), task).labels();
    RequestActions routeActions =
        RequestActions.forObject(container.name())
            .requiring(context.rule().actions(Kind.SERVICE, labels), _ -> context.nameOrId());
    if (!context.rule().verbs().contains(Verb.EXEC)) {
      return routeActions;
    }
    ServiceSpec service =
        context
            .view()
            .service(OneOffNames.realServiceId(task.serviceId()))
            .map(each -> each.value().spec())
            .orElse(null);
    return routeActions.requiring(
        RequiredActions.toExec(
            service,
            task.spec(),
            labels,
            isPrivileged,
            new ViewReferences(context.view(), context.rights())));
  }
}
