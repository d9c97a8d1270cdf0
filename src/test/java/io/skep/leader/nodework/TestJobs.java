package io.skep.leader.nodework;

import io.skep.leader.VirtualThreadWorkers;
import io.skep.leader.term.Term;
import io.skep.model.Feature;
import io.skep.model.Sealed;
import io.skep.model.limit.Limits;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.TransferProgress;
import io.skep.state.LiveView;
import java.util.concurrent.CompletableFuture;

/** Jobs on real threads that only read the view and ask nodes. */
public final class TestJobs {
  private TestJobs() {}

  public static NodeJob of(LiveView view, AgentQuestions agents) {
    Term term = new Term(1, view, null, null, null, null, null, Sealed::base64, Limits.DEFAULT);
    Workers workers =
        new VirtualThreadWorkers("test", Throwable::printStackTrace, new CompletableFuture<>());
    return new NodeJob(
        new NodeWorkDriver.Context(term, agents, new TransferProgress(), workers),
        Feature.DATA_MOVES,
        () -> false);
  }
}
