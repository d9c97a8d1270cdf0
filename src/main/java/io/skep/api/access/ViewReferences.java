package io.skep.api.access;

import io.skep.access.References;
import io.skep.api.network.NetworkRoutes;
import io.skep.model.EntityKind;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.state.SwarmView;

/** Finds the objects of a view as the handlers do. */
record ViewReferences(SwarmView view) implements References {
  @Override
  public NetworkSpec network(String target) {
    return NetworkRoutes.find(view, target).value().spec();
  }

  @Override
  public PayloadSpec secret(String id) {
    return Labelled.payload(EntityKind.SECRET, view.shared().secrets(), id).value().spec();
  }

  @Override
  public PayloadSpec config(String id) {
    return Labelled.payload(EntityKind.CONFIG, view.shared().configs(), id).value().spec();
  }
}
