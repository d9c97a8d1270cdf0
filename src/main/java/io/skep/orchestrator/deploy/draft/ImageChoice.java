package io.skep.orchestrator.deploy.draft;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import io.skep.model.inventory.Inventories;
import io.skep.model.spec.PullPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.stack.StackService;
import io.skep.orchestrator.deploy.draft.LocalBuilds.Build;
import io.skep.orchestrator.deploy.draft.RegistryVerdict.Kind;
import io.skep.orchestrator.deploy.draft.StackImages.Reach;
import io.skep.orchestrator.deploy.draft.StackOptions.Pin;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how one service gets its image. The first case that fits counts:
 *
 * <ol>
 *   <li>An image that was built for the stack is pinned by its ID, whatever a registry has.
 *   <li>One that nodes can pull is left to {@link KeptImages} and {@link DeclaredSpec}.
 *   <li>A login that the registry refuses ends the plan.
 *   <li>A digest that the service has for the same name stays.
 *   <li>An image that nodes have is pinned by its ID, unless the service stays with what it runs.
 *   <li>Any other goes by its name, and ends the plan if tasks are known not to get it.
 * </ol>
 */
final class ImageChoice {
  private static final int MOST_ASKED = 4;

  private final StackImages stack;
  private final ServiceSpec declared;
  private final @Nullable Service present;
  private final String written;
  private final String name;
  private final Reach reach;
  private final PullPolicy policy;
  private final NodeFacts nodes;
  private final List<Task> tasks;
  private @Nullable LocalBuilds builds;

  ImageChoice(StackImages stack, StackService service) {
    SwarmView view = stack.view();
    this.stack = stack;
    this.declared = service.spec();
    this.present = present(view, service).orElse(null);
    this.written = DeclaredSpec.image(declared);
    this.name = ImageName.familiar(written);
    this.reach = stack.reach().apply(service);
    this.policy =
        stack.options().keptImages().policy(declared, present == null ? null : present.spec());
    this.nodes = new NodeFacts(view, Inventories.NONE);
    this.tasks =
        view.serviceNamed(service.name()).stream()
            .flatMap(id -> view.tasksOf(id).stream())
            .map(id -> view.task(id).orElseThrow().value())
            .filter(Task::isRunnable)
            .toList();
  }

  static Optional<Service> present(SwarmView view, StackService service) {
    return view.serviceNamed(service.name()).flatMap(view::service).map(Versioned::value);
  }

  String service() {
    return String.valueOf(declared.name());
  }

  private LocalBuilds builds() {
    if (builds == null) {
      builds = new LocalBuilds(stack.view(), stack.facts(), name, nodes.eligible(declared));
    }
    return builds;
  }

  private Optional<Build> local() {
    return builds()
        .chosen(isBuilt() ? stack.hints().builder() : "")
        .filter(_ -> PinnedImage.isName(name));
  }

  private boolean isBuilt() {
    return stack.hints().built().contains(written);
  }

  private boolean hasName() {
    return present != null && DeclaredSpec.isNamed(present.spec(), name);
  }

  /** Returns the pin that the service has for this name. */
  private Optional<Pin> pin() {
    return Optional.ofNullable(present)
        .filter(_ -> hasName())
        .map(Service::spec)
        .flatMap(
            spec ->
                PinnedImage.of(spec.image())
                    .map(
                        it ->
                            new Pin(
                                it,
                                Objects.requireNonNullElse(
                                    DeclaredSpec.placement(spec).platforms(), List.of()))));
  }

  private boolean hasDigest() {
    return present != null && hasName() && pin().isEmpty() && present.spec().image().contains("@");
  }

  private boolean keeps() {
    return stack.options().keptImages().keeps(policy);
  }

  private boolean updates() {
    return stack.options().keptImages().updates();
  }

  /** A service that was built stays so, also if somebody has put its name into a registry. */
  private boolean shunsRegistry() {
    return isBuilt()
        || policy == PullPolicy.NEVER
        || (pin().isPresent()
            && !updates()
            && (keeps() || stack.hints().buildable().contains(written)));
  }

  private String login() {
    return stack.options().registryAuth().getOrDefault(written, "");
  }

  private Optional<RegistryVerdict> heardByClient() {
    return stack.options().images().containsKey(written)
        ? Optional.of(RegistryVerdict.HAS_IT)
        : Optional.ofNullable(stack.hints().refusals().get(written)).map(RegistryVerdict::of);
  }

  private RegistryVerdict registry() {
    return RegistryVerdict.best(stack.facts().registries().getOrDefault(service(), List.of()))
        .or(this::heardByClient)
        .orElse(RegistryVerdict.UNKNOWN);
  }

  /** Whether there is anything to decide. */
  boolean isOpen() {
    if (reach == Reach.NOTHING
        || !name.matches("\\w[\\w./:@-]*")
        || name.contains("/..")
        || PinnedImage.of(name).isPresent()) {
      return false;
    }
    boolean stays =
        hasName() && (stack.options().keepDigests() || (hasDigest() && heardByClient().isEmpty()));
    return isBuilt()
        || (stack.hints().resolves()
            && !stays
            && (shunsRegistry() || !stack.options().images().containsKey(written)));
  }

  Stream<String> names() {
    return Stream.concat(Stream.of(name), pin().stream().map(it -> it.image().tag()));
  }

  Stream<NodeId> nodes() {
    return Stream.concat(builds().managers(), builds().eligible().stream());
  }

  /** Nodes may get further than the client: with the stored login, their own, or a mirror. */
  Optional<StackImages.Lookup> lookup() {
    boolean isDue =
        heardByClient()
            .map(
                heard ->
                    switch (heard.kind()) {
                      case LOGIN -> true;
                      case UNREACHABLE, UNKNOWN ->
                          !hasName() && local().isEmpty() && !tasks.isEmpty();
                      case HAS_IT, MISSING -> false;
                    })
            .orElse(true);
    if (!isDue || shunsRegistry() || name.matches("(sha256:)?[0-9a-f]{64}")) {
      return Optional.empty();
    }
    List<NodeId> askers =
        Stream.of(tasksNodes().stream(), builds().eligible().stream(), builds().managers().sorted())
            .flatMap(some -> some)
            .filter(stack.facts().found()::containsKey)
            .distinct()
            .limit(MOST_ASKED)
            .toList();
    boolean isSameRegistry =
        present != null
            && ImageName.registry(present.spec().image()).equals(ImageName.registry(name));
    return Optional.of(
        new StackImages.Lookup(
            service(),
            name,
            askers,
            login(),
            present != null && isSameRegistry ? present.registryAuth() : null));
  }

  private List<NodeId> tasksNodes() {
    return tasks.stream()
        .filter(Task::isRunning)
        .flatMap(task -> Stream.ofNullable(task.nodeId()))
        .sorted()
        .toList();
  }

  /**
   * Returns the image if it is pinned by its ID.
   *
   * @param changes whether the deployment changes the service; what it leaves alone is not refused
   */
  Optional<Pin> decide(Remarks remarks, boolean changes) {
    if (isBuilt()) {
      return built(remarks);
    }
    RegistryVerdict registry = registry();
    String reason =
        shunsRegistry() ? name + " is not pulled" : registry.reason(name, !login().isEmpty());
    if (!shunsRegistry() && registry.kind() == Kind.HAS_IT) {
      heardByClient()
          .ifPresent(
              heard ->
                  remarks.warn(
                      service(),
                      "nodes can pull its image, but "
                          + heard.reason(name, !login().isEmpty())
                          + (hasDigest() || pin().isPresent()
                              ? "; so it keeps its image"
                              : "; so they may run different versions")
                          + heard.remedy()));
      return Optional.empty();
    }
    // Docker Hub refuses a good login for the name of an image that was only ever built.
    boolean isOnlyLocal =
        pin().isPresent()
            || (ImageName.registry(name).isEmpty() && !hasDigest() && local().isPresent());
    if (!shunsRegistry() && registry.kind() == Kind.LOGIN && !login().isEmpty() && !isOnlyLocal) {
      remarks.refuse(service(), reason + "; run docker login with one that works");
      return Optional.empty();
    }
    if (hasDigest()) {
      if (!shunsRegistry()) {
        remarks.warn(service(), reason + ", so it keeps its image" + registry.remedy() + orBuild());
      }
      return Optional.empty();
    }
    Build build = local().filter(_ -> mayPin()).orElse(null);
    if (build != null && !staysByName(build)) {
      return Optional.of(pinned(build, remarks, reason));
    }
    if (pin().isEmpty()) {
      byName(remarks, changes, registry, reason, build != null);
    }
    return pin();
  }

  private boolean mayPin() {
    return reach == Reach.PIN && stack.view().allows(Feature.IMAGE_SENDING);
  }

  private String orBuild() {
    return stack.hints().buildable().contains(written)
        ? "; the service has build, so --build makes the image"
        : "";
  }

  private String right() {
    return "use:image:name=" + SecondWriters.repository(name);
  }

  private Optional<Pin> built(Remarks remarks) {
    if (!mayPin()) {
      remarks.refuse(
          service(),
          reach == Reach.PIN
              ? Feature.IMAGE_SENDING.refusal().message()
              : "a built image needs the right " + right());
      return Optional.empty();
    }
    Optional<Pin> pin = local().map(build -> pinned(build, remarks, ""));
    String builder = stack.hints().builder();
    if (pin.isEmpty() && !builder.isEmpty()) {
      remarks.refuse(
          service(),
          "the manager that has built %s does not have it, or does not answer".formatted(name));
    } else if (pin.isEmpty() && pin().isEmpty()) {
      remarks.refuse(
          service(),
          "the service has build, but no manager has its image %s; deploy with --build"
              .formatted(name));
    }
    return pin.or(this::pin);
  }

  /**
   * Whether an unpinned service stays so. Pinning what its tasks run would only restart them, and a
   * service with data keeps what its host has, unless that was built anew.
   */
  private boolean staysByName(Build build) {
    if (pin().isPresent()) {
      return false;
    }
    if (present == null || !hasName()) {
      return keeps()
          && ((present == null && policy == PullPolicy.TAKEN_OVER)
              || (build.image().pulled() && builds().disagree(build)));
    }
    boolean runsIt =
        !tasks.isEmpty()
            && tasks.stream().allMatch(task -> builds().isRunBy(task, build))
            && declared.replicas().orElse(0L) <= Math.max(1, present.spec().replicas().orElse(0L));
    boolean isNewer =
        tasks.stream().allMatch(task -> task.createdAt().toEpochMilli() < build.image().chosen());
    return runsIt
        || (keeps()
            && !updates()
            && (build.image().pulled() || (!isNewer && builds().disagree(build))));
  }

  private Pin pinned(Build build, Remarks remarks, String reason) {
    Pin before = pin().orElse(null);
    String host = nodes.name(build.node());
    boolean isFresh = isBuilt() && !stack.hints().builder().isEmpty();
    if (before != null && before.image().id().equals(build.image().id())) {
      return before;
    }
    if (before != null && !isFresh && builds().isEarlier(build, before.image())) {
      remarks.warn(
          service(),
          "it keeps its image, as %s on %s is an earlier release; to deploy that, tag it again there"
              .formatted(name, host));
      return before;
    }
    if (before != null && !isBuilt() && keeps() && !updates() && build.image().pulled()) {
      remarks.warn(
          service(),
          "it keeps its image, although %s has pulled another %s; to update it, deploy with --resolve-image always"
              .formatted(host, name));
      return before;
    }
    List<String> misfits = builds().misfits(build);
    if (!misfits.isEmpty()) {
      remarks.refuse(
          service(),
          "the image %s is built for %s (expected: %s, as its nodes are)"
              .formatted(name, build.image().platform().words(), String.join(" or ", misfits)));
    }
    if (!isFresh && builds().hasRival(build)) {
      remarks.warn(
          service(),
          "the managers have different images %s; that of %s is the newest".formatted(name, host));
    }
    if (ImageName.registry(name).isEmpty() || shunsRegistry()) {
      remarks.note(service(), "the image is %s of %s, pinned by its ID".formatted(name, host));
    } else {
      remarks.warn(
          service(), "%s, so the image is that of %s, pinned by its ID".formatted(reason, host));
    }
    return new Pin(
        new PinnedImage(name, build.image().id()),
        List.of(build.image().platform().asConstraint()));
  }

  /**
   * Judges an image that is not pinned. A registry that cannot be reached may be back soon, so that
   * ends the plan only if a task would stop for it.
   */
  private void byName(
      Remarks remarks,
      boolean changes,
      RegistryVerdict registry,
      String reason,
      boolean isSettled) {
    boolean isFinal = shunsRegistry() || registry.refuses();
    boolean isKnown = isFinal || registry.kind() == Kind.UNREACHABLE;
    boolean isNowhere = builds().isNowhere();
    List<NodeId> lacking = builds().lacking(builds().eligible());
    List<NodeId> endangered = hasName() ? List.of() : builds().lacking(tasksNodes());
    String advice =
        (shunsRegistry() ? "" : registry.remedy())
            + orBuild()
            + (reach == Reach.ASK && PinnedImage.isName(name)
                ? "; an image of a manager needs the right " + right()
                : "");
    String missing = isNowhere ? "no node has it" : "it is missing on " + nodes.names(lacking);
    if (changes
        && declared.replicas().orElse(1L) > 0
        && ((isFinal
                && isNowhere
                && tasks.stream().noneMatch(task -> hasName() && task.isRunning()))
            || (isKnown && !endangered.isEmpty()))) {
      remarks.refuse(service(), reason + ", and " + missing + advice);
    } else if (!lacking.isEmpty() && (isKnown || heardByClient().isPresent())) {
      remarks.warn(service(), reason + ", and " + missing + advice);
    } else if (!isSettled
        && !shunsRegistry()
        && !name.contains("@")
        && heardByClient().isPresent()) {
      remarks.warn(
          service(),
          reason + ", so nodes may run different versions, and a rebuild is no change" + advice);
    }
  }
}
