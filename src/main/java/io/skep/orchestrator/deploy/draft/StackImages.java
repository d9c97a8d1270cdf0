package io.skep.orchestrator.deploy.draft;

import io.skep.access.Action;
import io.skep.access.ImageNames;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.entity.service.Service;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.stack.StackService;
import io.skep.model.stack.StackSpec;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how each service of a stack gets its image: from a registry, pinned by its ID, or not at
 * all. It first says what nodes must be asked. {@link ImageChoice} has the rule.
 *
 * @param reach for each service, how far its author's rights go
 */
public record StackImages(
    SwarmView view,
    StackSpec stack,
    StackOptions options,
    ImageHints hints,
    Function<StackService, Reach> reach,
    ImageFacts facts) {
  /** What may be done for a service. */
  public enum Reach {
    /** Its author may not change it, so no node is asked. */
    NOTHING,
    /** Its author may not have images of this name sent. */
    ASK,
    PIN
  }

  /**
   * A question to a registry.
   *
   * @param nodes those that ask it
   * @param sent the login of the request; empty if it has none
   * @param stored that of the service, if it is for this registry
   */
  public record Lookup(
      String service, String image, List<NodeId> nodes, String sent, @Nullable Sealed stored) {
    @Override
    public String toString() {
      return "Lookup[" + image + "]";
    }
  }

  /** Returns how far these rights go for a service. */
  public static Reach reach(SwarmView view, StackService service, Rights rights) {
    ServiceSpec present = ServiceImage.present(view, service).map(Service::spec).orElse(null);
    Verb verb = present == null ? Verb.CREATE : Verb.UPDATE;
    if (!Stream.concat(Stream.of(service.spec()), Stream.ofNullable(present))
        .allMatch(
            spec ->
                rights.allow(
                    new Action(verb, Kind.SERVICE, Immutable.sortedOrEmpty(spec.labels()))))) {
      return Reach.NOTHING;
    }
    String repository = ImageName.repository(DeclaredSpec.image(service.spec()));
    return ImageNames.toUse(repository, present).stream().allMatch(rights::allow)
        ? Reach.PIN
        : Reach.ASK;
  }

  /** Returns the same with further answers. */
  public StackImages knowing(ImageFacts more) {
    return new StackImages(view, stack, options, hints, reach, more);
  }

  /** Returns the same with further digests, by the images as the files name them. */
  public StackImages resolving(Map<String, StackOptions.Resolved> more) {
    return new StackImages(view, stack, options.withImages(more), hints, reach, facts);
  }

  /**
   * Returns the images whose registry has refused the client, each with a login that a service of
   * this image has stored. Without a digest, the service would stay with its old release.
   */
  public Map<String, Sealed> storedLogins() {
    Map<String, Sealed> logins = new TreeMap<>();
    images()
        .filter(image -> !image.shunsRegistry() && image.isRefusedToClient())
        .forEach(image -> image.storedLogin().ifPresent(login -> logins.put(image.written, login)));
    return logins;
  }

  private Stream<ServiceImage> images() {
    return stack.services().stream()
        .map(service -> new ServiceImage(this, service))
        .filter(ServiceImage::isOpen);
  }

  /** Returns the names that nodes must be asked for first. */
  public List<String> names() {
    return images().flatMap(ServiceImage::names).distinct().sorted().toList();
  }

  /** Returns the nodes to ask for these. */
  public List<NodeId> nodes() {
    return images().flatMap(ServiceImage::nodes).distinct().sorted().toList();
  }

  /** Returns what registries must be asked once the nodes have answered. */
  public List<Lookup> lookups() {
    return images().flatMap(image -> image.lookup().stream()).toList();
  }

  /** Returns the options with the images that are pinned by their IDs. */
  public StackOptions pinned() {
    Map<String, StackOptions.Pin> pins = new TreeMap<>();
    images()
        .forEach(
            image ->
                new ImageChoice(image)
                    .decide(new Remarks(), true)
                    .ifPresent(pin -> pins.put(image.service(), pin)));
    return options.withPins(pins);
  }

  /** Adds the refusals and warnings to the draft that was made with {@link #pinned}. */
  public Draft completed(Draft draft) {
    Remarks remarks = new Remarks();
    for (ServiceImage image : images().toList()) {
      draft
          .changes()
          .service(image.service())
          .ifPresent(step -> new ImageChoice(image).decide(remarks, step.changes()));
    }
    return remarks.addTo(draft, draft.changes());
  }
}
