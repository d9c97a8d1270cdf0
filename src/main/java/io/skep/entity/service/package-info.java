/** The event-sourced service entity: its state, commands and events. */
@NullMarked
package io.skep.entity.service;

import org.jspecify.annotations.NullMarked;
