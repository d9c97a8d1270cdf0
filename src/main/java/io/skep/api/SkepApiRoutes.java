package io.skep.api;

import io.skep.api.access.AccessRoutes;
import io.skep.api.audit.DiffRoutes;
import io.skep.api.audit.HistoryRoutes;
import io.skep.api.audit.RetentionRoutes;
import io.skep.api.data.LocalVolumeRoutes;
import io.skep.api.deploy.DeployRoutes;
import io.skep.api.deploy.DeploymentRoutes;
import io.skep.api.domain.DomainRoutes;
import io.skep.api.explain.ExplainRoutes;
import io.skep.api.explain.NetworkCheckRoutes;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.Router;
import io.skep.api.idempotency.Idempotency;
import io.skep.api.migration.MigrationRoutes;
import io.skep.api.move.MovePlanRoutes;
import io.skep.api.move.MoveRoutes;
import io.skep.api.node.AddressRoutes;
import io.skep.api.node.DrainPlanRoutes;
import io.skep.api.node.DrainRoutes;
import io.skep.api.output.OutputRoutes;
import io.skep.api.revision.RevisionRoutes;
import io.skep.api.service.PromotionRoutes;
import io.skep.api.service.RebalanceRoutes;
import io.skep.api.subscription.SubscriptionRoutes;
import io.skep.api.swarm.TokenRoutes;
import io.skep.api.swarm.UpgradeRoutes;
import io.skep.api.task.LogLineRoutes;
import io.skep.api.undo.UndoRoutes;
import io.skep.api.volume.VolumeOverview;
import io.skep.api.volume.VolumeReleaseRoute;
import io.skep.api.whatif.WhatIfRoutes;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Registers the routes of Skep's own API, {@code /skep/v1}, which Docker does not have. */
public final class SkepApiRoutes {
  private SkepApiRoutes() {}

  /** Adds the routes. A response is cached by its {@code Idempotency-Key} for the given time. */
  public static void add(
      Router.Builder routes,
      SwarmLifecycle lifecycle,
      Duration idempotencyTtl,
      Executor diskExecutor) {
    ManagerGate gate = new ManagerGate(lifecycle);
    new RevisionRoutes(gate, new Idempotency(gate, idempotencyTtl), diskExecutor).addTo(routes);
    new ExplainRoutes(gate, diskExecutor).addTo(routes);
    new HistoryRoutes(gate, diskExecutor).addTo(routes);
    new DiffRoutes(gate).addTo(routes);
    new UndoRoutes(gate).addTo(routes);
    new DeployRoutes(gate, new Idempotency(gate, idempotencyTtl)).addTo(routes);
    new DeploymentRoutes(gate, diskExecutor).addTo(routes);
    new WhatIfRoutes(gate, diskExecutor).addTo(routes);
    new RetentionRoutes(gate).addTo(routes);
    new OutputRoutes(gate, diskExecutor).addTo(routes);
    new LogLineRoutes(gate, diskExecutor).addTo(routes);
    new UpgradeRoutes(gate).addTo(routes);
    new MigrationRoutes(gate).addTo(routes);
    new AccessRoutes(gate).addWriteRoutes(routes);
    new RebalanceRoutes(gate).addTo(routes);
    new PromotionRoutes(gate).addTo(routes);
    new DrainPlanRoutes(gate).addTo(routes);
    new DrainRoutes(gate).addTo(routes);
    new MovePlanRoutes(gate, new Idempotency(gate, idempotencyTtl)).addTo(routes);
    new MoveRoutes(gate).addTo(routes);
    new LocalVolumeRoutes(gate).addTo(routes);
    new DomainRoutes(gate).addTo(routes);
    new VolumeOverview(gate).addTo(routes);
    new VolumeReleaseRoute(gate, new Idempotency(gate, idempotencyTtl)).addTo(routes);
    new TokenRoutes(gate).addTo(routes);
    new SubscriptionRoutes(gate).addTo(routes);
    new NetworkCheckRoutes(gate).addTo(routes);
    new AddressRoutes(lifecycle).addTo(routes);
  }
}
