/** The routes of Docker's API for tasks and their logs, and the JSON of their responses. */
@NullMarked
package io.skep.api.task;

import org.jspecify.annotations.NullMarked;
