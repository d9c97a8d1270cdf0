/** Commands for subscriptions to events. */
@NullMarked
package io.skep.cli.subscription;

import org.jspecify.annotations.NullMarked;
