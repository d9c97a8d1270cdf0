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
 * Decides how each service of a stack gets its image: from a registry, pinned by its ID and copied
 * between nodes, or not at all. The caller first runs the node queries and registry lookups that
 * this class lists. {@link ImageChoice} has the rules. A "login" is a set of registry credentials;
 * a stored one is encrypted (sealed). A draft is a deployment's plan.
 *
 * @param hints what the client knows about the images
 * @param access what the permissions of the deployment's author allow for each service
 * @param facts what the nodes have answered so far
 */
public record StackImages(
    SwarmView view,
    StackSpec stack,
    StackOptions options,
    ImageHints hints,
    Function<StackService, ImageAccess> access,
    ImageFacts facts) {
  public enum ImageAccess {
    /** The author may not change the service, so no node is queried. */
    NONE,
    /** Nodes are queried, but unlike with PIN, the author may not have this image sent to nodes. */
    QUERY,
    PIN
  }

  /** A registry query for the nodes to make, with the client's and the stored login, if any. */
  public record Lookup(
      String service,
      String image,
      List<NodeId> nodes,
      String sentLogin,
      @Nullable Sealed storedLogin) {
    @Override
    public String toString() {
      return "Lookup[" + image + "]";
    }
  }

  public static ImageAccess accessFor(SwarmView view, StackService service, Rights rights) {
    ServiceSpec current =
        ServiceImage.currentService(view, service).map(Service::spec).orElse(null);
    Verb verb = current == null ? Verb.CREATE : Verb.UPDATE;
    if (!Stream.concat(Stream.of(service.spec()), Stream.ofNullable(current))
        .allMatch(
            spec ->
                rights.allows(
                    new Action(verb, Kind.SERVICE, Immutable.sortedOrEmpty(spec.labels()))))) {
      return ImageAccess.NONE;
    }
    String repository = ImageName.repository(DeclaredSpec.imageInFile(service.spec()));
    return ImageNames.actionsToUse(repository, current).stream().allMatch(rights::allows)
        ? ImageAccess.PIN
        : ImageAccess.QUERY;
  }

  public StackImages withFacts(ImageFacts more) {
    return new StackImages(view, stack, options, hints, access, more);
  }

  /** Returns a copy with more resolved digests, keyed by the image names in the files. */
  public StackImages withDigests(Map<String, StackOptions.Resolved> more) {
    return new StackImages(view, stack, options.withImages(more), hints, access, facts);
  }

  /**
   * Returns a stored login for each image whose registry rejected the client, so that the digest
   * can be resolved with it. Without a digest, the service would keep its old image.
   */
  public Map<String, Sealed> storedLogins() {
    Map<String, Sealed> logins = new TreeMap<>();
    images()
        .filter(image -> !image.skipsRegistry() && image.isClientUnauthorized())
        .forEach(
            image -> image.storedAuth().ifPresent(login -> logins.put(image.declaredName, login)));
    return logins;
  }

  private Stream<ServiceImage> images() {
    return stack.services().stream()
        .map(service -> new ServiceImage(this, service))
        .filter(ServiceImage::needsDecision);
  }

  public List<String> namesToQuery() {
    return images().flatMap(ServiceImage::namesToQuery).distinct().sorted().toList();
  }

  public List<NodeId> nodesToQuery() {
    return images().flatMap(ServiceImage::nodesToQuery).distinct().sorted().toList();
  }

  /** Returns the registry lookups to make once the nodes have responded. */
  public List<Lookup> lookups() {
    return images().flatMap(image -> image.lookup().stream()).toList();
  }

  public StackOptions optionsWithImagePins() {
    Map<String, StackOptions.Pin> pins = new TreeMap<>();
    images()
        .forEach(
            image ->
                new ImageChoice(image)
                    .decide(new DraftFindings(), true)
                    .ifPresent(pin -> pins.put(image.service(), pin)));
    return options.withPins(pins);
  }

  /** Adds refusals and warnings to a deployment plan made with {@link #optionsWithImagePins}. */
  public Draft addFindings(Draft draft) {
    DraftFindings findings = new DraftFindings();
    for (ServiceImage image : images().toList()) {
      draft
          .changes()
          .service(image.service())
          .ifPresent(step -> new ImageChoice(image).decide(findings, step.changesService()));
    }
    return findings.addTo(draft, draft.changes());
  }
}
