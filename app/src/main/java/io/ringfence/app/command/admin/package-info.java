/** The commands that operate a running group. */
package io.ringfence.app.command.admin;
