/** The access policy of the API, and the audit records of exec, attach, copy and kill. */
@NullMarked
package io.skep.entity.access;

import org.jspecify.annotations.NullMarked;
