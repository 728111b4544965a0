/** The commands that show and operate a running group. */
package io.ringfence.app.internal.admin;
