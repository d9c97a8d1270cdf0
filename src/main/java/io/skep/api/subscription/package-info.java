/** The API routes for subscriptions to the swarm's events. */
@NullMarked
package io.skep.api.subscription;

import org.jspecify.annotations.NullMarked;
