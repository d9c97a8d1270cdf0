package io.skep.audit.output;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The copies of other managers, by the address of their control port. Each stage has a timeout. */
public interface OtherManagers {
  /** Calls {@link OutputStore#digests} there. */
  CompletionStage<Map<String, String>> digests(String address);

  /** Calls {@link OutputStore#merge} there. */
  CompletionStage<KeptOutput> merge(String address, KeptOutput kept);
}
