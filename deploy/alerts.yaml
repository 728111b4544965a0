# Alert rules for Prometheus: name this file in rule_files. docs/operate/monitoring.md explains them.
# After a change, run: promtool test rules alerts-test.yaml
#
# The labels cluster, namespace and job tell clusters apart, and group tells their groups apart. If your Prometheus
# uses another label, add it wherever "cluster" appears.
groups:
  - name: ringfence-pages
    rules:
      # Dead nodes export nothing, so the rule starts from the groups of the last day. One rule covers dead and running
      # nodes, because nodes that keep restarting would switch between two rules, and neither would fire. A group with
      # partitions serves by their leaders, whatever its own ringfence_serving says.
      - alert: RingfenceNoLeader
        expr: |
          group by (cluster, namespace, job, group) (last_over_time(ringfence_serving{state="serving"}[1d]))
          unless group by (cluster, namespace, job, group) (ringfence_serving{state="serving"} == 1)
          unless group by (cluster, namespace, job, group) (ringfence_partitions > 0)
          or min by (cluster, namespace, job, group) (ringfence_partitions_leaderless) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: >-
            No node serves the group {{ $labels.group }}, or one of its partitions. Start the nodes that are down, and
            run ./ringfence status at one that runs.
          manual: docs/operate/when-something-is-wrong.md#by-symptom

      - alert: RingfenceNoMetrics
        expr: absent_over_time(ringfence_serving[1d])
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Prometheus knows no Ringfence group. Start the nodes, and check that Prometheus scrapes them.
          manual: docs/operate/monitoring.md#alerts

      # A new target may have reported the damage before its first scrape, which increase() does not see.
      - alert: RingfenceReplicaDamaged
        expr: |
          group by (cluster, namespace, job, group, replica) (
            ringfence_quarantined == 1
            or increase(ringfence_critical_reports_total[10m]) > 0
            or (ringfence_critical_reports_total > 0
                unless last_over_time(ringfence_critical_reports_total[1d] offset 10m)))
        labels: {severity: page}
        annotations:
          summary: >-
            The replica {{ $labels.replica }} of {{ $labels.group }} is damaged, or its state differs. Read the cause
            in ./ringfence status, and check its disk and its release.
          manual: docs/operate/when-something-is-wrong.md#replicas-differ

      # Without a "for", because writes already fail, and a full node stays full until its heap has clearly shrunk.
      - alert: RingfenceHeapFull
        expr: ringfence_heap_level >= 3
        labels: {severity: page}
        annotations:
          summary: >-
            The heap of {{ $labels.instance }} is full, so its groups reject new data. Delete data, or restart the
            nodes one at a time with a larger heap.
          manual: docs/operate/memory.md#what-a-full-group-accepts

      - alert: RingfenceEntityDiskFull
        expr: ringfence_disk_level >= 3
        labels: {severity: page}
        annotations:
          summary: The disk of {{ $labels.instance }} is full, and its groups reject new data. Free or enlarge that disk.
          manual: docs/operate/memory.md#the-disk

  - name: ringfence-tickets
    rules:
      - alert: RingfenceHeapFilling
        expr: ringfence_heap_level >= 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The live heap of {{ $labels.instance }} has passed the warning mark. Delete data, or give the nodes a
            larger heap before they are full.
          manual: docs/operate/memory.md#the-live-heap

      - alert: RingfenceEntityDiskFilling
        expr: ringfence_disk_level >= 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The disk of {{ $labels.instance }} is running out of room for snapshots. Free or enlarge that disk.
          manual: docs/operate/memory.md#the-disk

      # The leader reports the replica, so this also fires when its target has vanished.
      - alert: RingfenceReplicaDown
        expr: max by (cluster, namespace, job, group, peer) (ringfence_peer_silence_seconds > 10)
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The replica {{ $labels.peer }} of {{ $labels.group }} does not respond, and one more loss may stop the
            group. Start its node, or replace it.
          manual: docs/operate/when-something-is-wrong.md#by-symptom

      - alert: RingfenceReplicaNotReady
        expr: |
          group by (cluster, namespace, job, group, replica) (
            ringfence_serving{state="serving"} == 0
            or ringfence_role{role=~"amnesiac|unfounded"} == 1)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The replica {{ $labels.replica }} of {{ $labels.group }} runs, but does not serve or has no vote. Read the
            cause at /health/ready of its node, and stop no other node.
          manual: docs/operate/when-something-is-wrong.md#by-symptom

      - alert: RingfenceReplicaHalted
        expr: ringfence_commit_index > ringfence_applied_index and changes(ringfence_applied_index[5m]) == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The replica {{ $labels.replica }} of {{ $labels.group }} applies no entries. Read the cause in its log
            file, correct it, and restart the node.
          manual: docs/operate/when-something-is-wrong.md#a-replica-has-halted

      # The replica responds, but lacks entries that the leader had two minutes ago.
      - alert: RingfenceReplicaBehind
        expr: |
          max by (cluster, namespace, job, group, peer) (
            ringfence_lag_entries
              > ignoring (peer) group_left () (ringfence_last_index - ringfence_last_index offset 2m)
            and ringfence_peer_silence_seconds <= 10)
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The replica {{ $labels.peer }} of {{ $labels.group }} does not keep up. Check its disk, its CPU and its
            network.
          manual: docs/operate/when-something-is-wrong.md#by-symptom

      - alert: RingfenceMembershipChangeStuck
        expr: max by (cluster, namespace, job, group) (ringfence_voters_before > 0)
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            A membership change of {{ $labels.group }} does not complete. Start the old and the new voters that
            ./ringfence members lists.
          manual: docs/state-machines/members.md#good-to-know

      - alert: RingfenceSnapshotFailing
        expr: ringfence_snapshot_failing == 1
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The snapshots of {{ $labels.group }} fail on {{ $labels.replica }}, so its log grows in memory. Correct
            the cause that ./ringfence status shows, and run ./ringfence snapshot.
          manual: docs/operate/backup-and-recovery.md#a-snapshot-fails

      - alert: RingfenceSegmentsDamaged
        expr: ringfence_segments_damaged > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            Segments of {{ $labels.group }} are damaged on {{ $labels.replica }}, and no other replica has delivered
            them. Start the nodes that are down, and replace no other disk.
          manual: docs/operate/backup-and-recovery.md#damaged-data

      # A large state skips many snapshots, but takes one before its log has three quarters of its limit.
      - alert: RingfenceNoSnapshots
        expr: |
          ringfence_log_size_bytes > 0.8 * ringfence_log_limit_bytes and changes(ringfence_snapshot_index[30m]) == 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The replica {{ $labels.replica }} of {{ $labels.group }} takes no snapshots although its log is nearly full.
            Run ./ringfence snapshot, and read the log of its node.
          manual: docs/operate/backup-and-recovery.md#snapshots

      # Other applications export these gauges too.
      - alert: RingfenceDiskFilling
        expr: disk_free_bytes / disk_total_bytes < 0.1 and on (cluster, namespace, job, instance) ringfence_serving
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The disk of {{ $labels.instance }} is over 90 % full. Enlarge it, or delete files outside the data
            directory.
          manual: docs/operate/when-something-is-wrong.md#by-symptom

      - alert: RingfenceCertificateExpires
        expr: ringfence_certificate_remaining_seconds < 14 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: >-
            A certificate of {{ $labels.instance }} expires within 14 days, or cannot be read. Renew it: after its
            expiry the node cannot reconnect or start.
          manual: docs/operate/security.md#rotation

      - alert: RingfenceClockWrong
        expr: max by (cluster, namespace, job, group, peer) (abs(ringfence_peer_clock_difference_seconds) > 2)
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The clock of {{ $labels.peer }} differs from the agreed time of {{ $labels.group }}. Repair NTP on that
            machine.
          manual: docs/use/time.md#checking-the-clocks

      - alert: RingfenceTimeAhead
        expr: max by (cluster, namespace, job, group) (ringfence_clock_ahead_seconds > 2)
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The replicated time of {{ $labels.group }} is ahead of the voters' clocks. Check NTP on all machines.
          manual: docs/use/time.md#checking-the-clocks

      # Every replica exports this age, but that of a lagging replica is out of date.
      - alert: RingfenceOutboxBlocked
        expr: |
          max by (cluster, namespace, job, group, outbox) (
            ringfence_outbox_age_seconds{outbox!="messages.held"} > 300
            and ignoring (outbox, role) ringfence_role{role="leader"} == 1)
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: >-
            An event has waited for {{ $value | humanizeDuration }} in the outbox {{ $labels.outbox }} of
            {{ $labels.group }}. Correct the cause that ./ringfence outbox list shows, or skip the event.
          manual: docs/use/outbox.md#when-delivery-fails

      - alert: RingfenceBacklogLarge
        expr: max by (cluster, namespace, job, group, outbox) (ringfence_outbox_size_bytes > 1073741824)
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $value | humanize1024 }}B wait in the outbox {{ $labels.outbox }} of {{ $labels.group }}, on the
            disk of every replica. Correct the cause that ./ringfence outbox list shows, or remove a consumer that no
            release needs.
          manual: docs/operate/memory.md#the-disk

      - alert: RingfenceMessagesHeld
        expr: |
          max by (cluster, namespace, job, group) (
            ringfence_outbox_age_seconds{outbox="messages.held"} > 300
            and ignoring (outbox, role) ringfence_role{role="leader"} == 1)
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: >-
            Messages in {{ $labels.group }} wait for an upgrade, or for a parked message. ./ringfence status names their
            entities, and says what to do.
          manual: docs/operate/when-something-is-wrong.md#messages-are-held

      - alert: RingfenceOutboxStopped
        expr: max by (cluster, namespace, job, group, outbox) (ringfence_outbox_stopped == 1)
        labels: {severity: ticket}
        annotations:
          summary: >-
            The outbox {{ $labels.outbox }} of {{ $labels.group }} waits for an operator. Repair its read model, and
            run ./ringfence outbox accept. For to.*, a recovery has lost messages: run ./ringfence outbox accept --all.
          manual: docs/use/outbox.md#delivery-has-stopped

      - alert: RingfenceDeadLetters
        expr: |
          max by (cluster, namespace, job, group, outbox) (
            ringfence_outbox_dead_letters > 0 and ignoring (outbox, role) ringfence_role{role="leader"} == 1)
        labels: {severity: ticket}
        annotations:
          summary: >-
            The outbox {{ $labels.outbox }} of {{ $labels.group }} has given up events. Read them with ./ringfence
            inspect dead-letters, and retry or drop them.
          manual: docs/use/outbox.md#dead-letters

      - alert: RingfenceOutboxCallStuck
        expr: max by (cluster, namespace, job, group, outbox) (ringfence_outbox_call_age_seconds > 60)
        labels: {severity: ticket}
        annotations:
          summary: >-
            The handler of the outbox {{ $labels.outbox }} of {{ $labels.group }} does not return. Check what it
            calls, and abandon the call with ./ringfence new-epoch.
          manual: docs/use/outbox.md#a-call-does-not-return

      # A refill alone has no lag. While the group is idle, only the failures show an outage.
      - alert: RingfenceTableBehind
        expr: |
          max by (cluster, namespace, job, group, table) (
            (ringfence_table_lag_seconds > 60 or increase(ringfence_table_failures_total[2m]) > 0)
            unless ringfence_table_stopped == 1)
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The table {{ $labels.table }} of {{ $labels.group }} is behind or cannot be written.
            Correct the cause that ./ringfence outbox list shows.
          manual: docs/operate/monitoring.md#tables

      - alert: RingfenceHistoryBacklogLarge
        expr: max by (cluster, namespace, job, group, table) (ringfence_table_lag_size_bytes > 1073741824)
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $value | humanize1024 }}B wait for the history of the table {{ $labels.table }} of {{ $labels.group }},
            on the disk of every replica. Correct the cause that ./ringfence outbox list shows.
          manual: docs/operate/memory.md#the-disk

      - alert: RingfenceTableRefusesRows
        expr: max by (cluster, namespace, job, group, table) (ringfence_table_refused_rows > 0)
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The table {{ $labels.table }} of {{ $labels.group }} lacks rows that its database or its handler refuses.
            ./ringfence outbox list shows their keys and the error.
          manual: docs/use/reports.md#refused-rows

      - alert: RingfenceTableStopped
        expr: max by (cluster, namespace, job, group, table) (ringfence_table_stopped == 1)
        labels: {severity: ticket}
        annotations:
          summary: >-
            The table {{ $labels.table }} of {{ $labels.group }} has the rows of another group, or from before a
            restore. ./ringfence outbox list shows what to do.
          manual: docs/operate/monitoring.md#tables

      - alert: RingfenceTaskOverdue
        expr: ringfence_task_overdue_seconds > 60
        labels: {severity: ticket}
        annotations:
          summary: >-
            A leader's task of {{ $labels.group }} has outlived its epoch on {{ $labels.replica }}. Find it with
            ./ringfence status, and restart that node if it does not return.
          manual: docs/use/outbox.md#other-work-on-the-leader

      - alert: RingfenceTimersLate
        expr: |
          group by (cluster, namespace, job, group) (
            increase(ringfence_timer_failures_total[10m]) > 0
            or (ringfence_timers_overdue_seconds > 60 and ignoring (role) ringfence_role{role="leader"} == 1))
        labels: {severity: ticket}
        annotations:
          summary: >-
            Timers of {{ $labels.group }} fail or fire late. Read the cause in the leader's log file.
          manual: docs/use/timers.md#guarantee

      - alert: RingfenceReleaseWaits
        expr: max by (cluster, namespace, job, group) (ringfence_release_pending) == 1
        for: 6h
        labels: {severity: ticket}
        annotations:
          summary: >-
            A release of {{ $labels.group }} has not been activated for six hours. Upgrade the nodes that
            ./ringfence status names, run ./ringfence activate if it says so, or roll the release back.
          manual: docs/operate/install.md#manual-activation

      - alert: RingfenceRolledBack
        expr: max by (cluster, namespace, job, group) (ringfence_release_rolled_back) == 1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: >-
            Nodes of {{ $labels.group }} run a release from before the active one, and refuse the entities that contain
            a later name. Roll forward to a release with the names that ./ringfence status lists.
          manual: docs/use/releases.md#a-way-back

      # The rules above cover each partition as a group, and its messages as the outboxes "to.*" and "messages.parked".
      - alert: RingfencePartitionsDegraded
        expr: min by (cluster, namespace, job, group) (ringfence_partitions_degraded) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: >-
            Partitions of {{ $labels.group }} lack a replica. Start the node that ./ringfence partitions shows as down,
            or drain it.
          manual: docs/operate/partitions.md#add-and-remove-nodes

      - alert: RingfenceMovesStuck
        expr: min by (cluster, namespace, job, group) (ringfence_partitions_moves) > 0
        for: 2h
        labels: {severity: ticket}
        annotations:
          summary: >-
            Replicas of {{ $labels.group }} have been moving for two hours. Check with ./ringfence partitions that the
            moves advance.
          manual: docs/operate/partitions.md#add-and-remove-nodes
