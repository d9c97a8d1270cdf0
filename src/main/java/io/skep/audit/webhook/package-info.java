/** Sends events to the webhooks of subscriptions; runs on the leader. */
@NullMarked
package io.skep.audit.webhook;

import org.jspecify.annotations.NullMarked;
