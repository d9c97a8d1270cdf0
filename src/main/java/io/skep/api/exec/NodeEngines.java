package io.skep.api.exec;

import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.EngineUpstream;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.RequestHead;
import io.skep.api.http.message.ResponseHead;
import io.skep.model.NodeId;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reaches the Docker Engine of any node. Opening a tunnel may throw {@link ApiException}. */
public record NodeEngines(
    SwarmLifecycle lifecycle, EngineUpstream local, Function<NodeId, Duplex> tunnels) {
  public boolean isLocal(NodeId node) {
    return lifecycle.localNodeId().filter(node::equals).isPresent();
  }

  /** Returns the engine of a node, without connecting to it. */
  public EngineUpstream of(NodeId node) {
    return isLocal(node) ? local : new Remote(() -> tunnels.apply(node));
  }

  /** Passes requests on unchanged, because the remote Skep daemon adapts them to its engine. */
  private record Remote(Supplier<Duplex> tunnel) implements EngineUpstream {
    @Override
    public Duplex open() {
      return tunnel.get();
    }

    @Override
    public ApiVersion oldestVersion() {
      return ApiVersion.MINIMUM;
    }

    @Override
    public RequestHead adaptRequest(RequestHead head, RequestTarget target) {
      return head;
    }

    /** Sandboxes the response, so that a worker cannot run scripts in the dashboard's origin. */
    @Override
    public ResponseHead adaptResponse(ResponseHead head) {
      return head.withHeaders(head.headers().with("Content-Security-Policy", "sandbox"));
    }

    @Override
    public ApiException unreachableError(Throwable cause) {
      return new ApiException(503, "the task's node does not answer: " + cause.getMessage());
    }
  }
}
