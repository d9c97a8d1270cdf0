package io.skep.access;

import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;

/** Finds the objects that a service refers to. Each method throws if there is not exactly one. */
public interface References {
  NetworkSpec network(String target);

  PayloadSpec secret(String id);

  PayloadSpec config(String id);
}
