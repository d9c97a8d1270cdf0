package io.skep.testbed.csi;

import static io.skep.testbed.csi.Message.EMPTY;

import io.grpc.Status.Code;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** What every call goes through: it is recorded, meets the faults, and is checked and served. */
final class Reception {

  /** CSI allows one call at a time for a volume; only one caller can be held to that. */
  private record Turn(String host, String side, String volume) {}

  private record Running(Call call, BooleanSupplier abandoned) {}

  final List<Call> calls = new CopyOnWriteArrayList<>();
  final List<String> violations = new CopyOnWriteArrayList<>();
  final List<Fault> faults = new CopyOnWriteArrayList<>();

  private final Storage storage;
  private final Map<Turn, Running> running = new ConcurrentHashMap<>();

  Reception(Storage storage) {
    this.storage = storage;
  }

  /** Serves a call; {@code abandoned} tells whether its caller has stopped waiting. */
  Message answer(Call call, BooleanSupplier abandoned) {
    calls.add(call);
    Turn turn = new Turn(call.host(), call.rpc().side(), call.volume());
    Running own = new Running(call, abandoned);
    try {
      Running other = call.rpc().concernsVolume() ? running.putIfAbsent(turn, own) : null;
      if (other != null) {
        String message = other.call().rpc() + " is still under way";
        throw other.abandoned().getAsBoolean()
            ? Refusal.error(Code.ABORTED, message)
            : Refusal.violation(Code.ABORTED, message);
      }
      faults.forEach(fault -> fault.apply(call));
      synchronized (storage) {
        check(call);
        return serve(call);
      }
    } catch (Refusal refusal) {
      if (refusal.isViolation()) {
        String late = abandoned.getAsBoolean() ? " (its caller had gone)" : "";
        violations.add(call.brief() + ": " + refusal.getMessage() + late);
      }
      throw refusal.status().asRuntimeException();
    } finally {
      running.remove(turn, own);
    }
  }

  private void check(Call call) {
    Rpc rpc = call.rpc();
    if (!storage.offers(rpc)) {
      throw Refusal.violation(Code.UNIMPLEMENTED, "not among the driver's capabilities");
    }
    if (rpc.concernsVolume() && call.volume().isEmpty()) {
      throw Refusal.invalid("no volume is named");
    }
    if (rpc.carriesCapability()
        && (call.access().mode() == Access.Mode.UNKNOWN
            || call.access().type() == Access.Type.NONE)) {
      throw Refusal.invalid("incomplete volume capability " + call.access());
    }
    if (rpc.carriesSecrets()) {
      storage.secrets.forEach(
          (key, value) -> {
            if (!value.equals(call.secrets().get(key))) {
              throw Refusal.error(
                  Code.UNAUTHENTICATED, "secret \"" + key + "\" is wrong or missing");
            }
          });
    }
  }

  private Message serve(Call call) {
    ControllerSide controller = new ControllerSide(storage);
    NodeSide node = new NodeSide(storage, storage.node(call.host()));
    return switch (call.rpc()) {
      case PROBE -> EMPTY.with(1, EMPTY.with(1, 1));
      case PLUGIN_INFO -> EMPTY.with(1, "test.csi.skep.io").with(2, "1");
      case PLUGIN_CAPABILITIES -> capabilities(Map.of(Feature.CONTROLLER, 1, Feature.TOPOLOGY, 2));
      case CONTROLLER_CAPABILITIES ->
          capabilities(
              Map.of(Feature.CONTROLLER, 1, Feature.ATTACH, 2, Feature.ATTACH_READ_ONLY, 8));
      case NODE_CAPABILITIES -> capabilities(Map.of(Feature.STAGE, 1));
      case CREATE -> controller.create(call);
      case DELETE -> controller.delete(call);
      case ATTACH -> controller.attach(call);
      case DETACH -> controller.detach(call);
      case NODE_INFO -> node.info();
      case STAGE -> node.stage(call);
      case UNSTAGE -> node.unstage(call);
      case PUBLISH -> node.publish(call);
      case UNPUBLISH -> node.unpublish(call);
    };
  }

  private Message capabilities(Map<Feature, Integer> numbers) {
    Message answer = EMPTY;
    for (Feature feature : storage.features) {
      if (numbers.containsKey(feature)) {
        answer = answer.with(1, EMPTY.with(1, EMPTY.with(1, numbers.get(feature))));
      }
    }
    return answer;
  }
}
