/** Routes for subscriptions to events. */
@NullMarked
package io.skep.api.subscription;

import org.jspecify.annotations.NullMarked;
