# Tests of alerts.yaml: promtool test rules alerts-test.yaml
#
# A series has one value a minute: "1x9" is 1 from minute 0 to minute 9. Each test says when its alert is quiet, and
# lists all its instances at a time when it fires.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: all nodes are dead, and their targets are down
    interval: 1m
    input_series:
      - {series: 'ringfence_serving{group="g", replica="r1", state="serving"}', values: 1x9 stale}
      - {series: 'ringfence_serving{group="g", replica="r2", state="serving"}', values: 1x9 stale}
      - {series: 'up{instance="r1"}', values: 1x9 0x60}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceNoLeader, exp_alerts: []}
    promql_expr_test:
      - eval_time: 11m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoLeader", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="page"}', value: 1}
      - eval_time: 1h
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoLeader", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="page"}', value: 1}

  - name: all targets have vanished, without stale markers
    interval: 1m
    input_series:
      - {series: 'ringfence_serving{group="g", replica="r1", state="serving"}', values: 1x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceNoLeader, exp_alerts: []}
    promql_expr_test:
      - eval_time: 17m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoLeader", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="page"}', value: 1}

  - name: one of two groups has no leader
    interval: 1m
    input_series:
      - {series: 'ringfence_serving{group="stock", replica="r1", state="serving"}', values: 1x20}
      - {series: 'ringfence_serving{group="orders", replica="r1", state="serving"}', values: 1x9 0x10}
      - {series: 'ringfence_serving{group="orders", replica="r2", state="serving"}', values: 1x9 0x10}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceNoLeader, exp_alerts: []}
    promql_expr_test:
      - eval_time: 11m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoLeader", alertstate="firing"})
        exp_samples:
          - {labels: '{group="orders", severity="page"}', value: 1}

  - name: several clusters have a group of one name
    interval: 1m
    input_series:
      - {series: 'ringfence_serving{job="a", group="g", replica="r1", state="serving"}', values: 1x20}
      - {series: 'ringfence_serving{job="b", group="g", replica="r1", state="serving"}', values: 1x9 stale}
      - series: 'ringfence_serving{job="a", namespace="n", group="g", replica="r1", state="serving"}'
        values: 1x9 stale
      - {series: 'ringfence_serving{job="a", cluster="c", group="g", replica="r1", state="serving"}', values: 1x9 0x10}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceNoLeader, exp_alerts: []}
    promql_expr_test:
      - eval_time: 11m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoLeader", alertstate="firing"})
        exp_samples:
          - {labels: '{job="b", group="g", severity="page"}', value: 1}
          - {labels: '{job="a", namespace="n", group="g", severity="page"}', value: 1}
          - {labels: '{job="a", cluster="c", group="g", severity="page"}', value: 1}

  - name: the nodes keep restarting
    interval: 1m
    input_series:
      - {series: 'ringfence_serving{group="g", replica="r1", state="serving"}', values: 1x9 stale 0 stale 0 stale 0}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceNoLeader, exp_alerts: []}
    promql_expr_test:
      - eval_time: 11m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoLeader", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="page"}', value: 1}
      - eval_time: 12m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoLeader", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="page"}', value: 1}

  - name: a failover, a partitioned node and a replaced pod page nobody
    interval: 1m
    input_series:
      - {series: 'ringfence_serving{pod="old", group="g", replica="r1", state="serving"}', values: 1x4 stale}
      - {series: 'ringfence_serving{pod="new", group="g", replica="r1", state="serving"}', values: _x6 1x14}
      - {series: 'ringfence_serving{group="g", replica="r2", state="serving"}', values: 1x4 0 1x14}
      - {series: 'ringfence_serving{group="g", replica="r3", state="serving"}', values: 0x20}
    alert_rule_test:
      - {eval_time: 5m, alertname: RingfenceNoLeader, exp_alerts: []}
      - {eval_time: 6m, alertname: RingfenceNoLeader, exp_alerts: []}
      - {eval_time: 20m, alertname: RingfenceNoLeader, exp_alerts: []}

  - name: no node has ever been scraped
    interval: 1m
    input_series:
      - {series: 'up{instance="r1"}', values: 0x20}
      - {series: 'ringfence_serving{group="g", replica="r1", state="serving"}', values: _x10 0x10}
    alert_rule_test:
      - {eval_time: 4m, alertname: RingfenceNoMetrics, exp_alerts: []}
      - {eval_time: 10m, alertname: RingfenceNoMetrics, exp_alerts: []}
      - {eval_time: 40m, alertname: RingfenceNoMetrics, exp_alerts: []}
    promql_expr_test:
      - eval_time: 6m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoMetrics", alertstate="firing"})
        exp_samples:
          - {labels: '{severity="page"}', value: 1}

  - name: damage is reported
    interval: 1m
    input_series:
      - {series: 'ringfence_quarantined{group="g", replica="r1"}', values: 0x14 1x4 0x20}
      - {series: 'ringfence_critical_reports_total{group="g", replica="r2"}', values: 0x14 1x25}
      # A new target, and a healthy one.
      - {series: 'ringfence_critical_reports_total{group="g", replica="r3"}', values: _x15 1x25}
      - {series: 'ringfence_critical_reports_total{group="g", replica="r4"}', values: 0x40}
    alert_rule_test:
      - {eval_time: 14m, alertname: RingfenceReplicaDamaged, exp_alerts: []}
      - {eval_time: 30m, alertname: RingfenceReplicaDamaged, exp_alerts: []}
    promql_expr_test:
      - eval_time: 16m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceReplicaDamaged", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", replica="r1", severity="page"}', value: 1}
          - {labels: '{group="g", replica="r2", severity="page"}', value: 1}
          - {labels: '{group="g", replica="r3", severity="page"}', value: 1}

  - name: a heap passes the warning mark
    interval: 1m
    input_series:
      - {series: 'ringfence_heap_level{instance="a"}', values: 0x9 1x9 2x9 3x4 4x4 0x5}
      - {series: 'ringfence_heap_level{instance="b"}', values: 0x45}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceHeapFilling, exp_alerts: []}
      - {eval_time: 12m, alertname: RingfenceHeapFilling, exp_alerts: []}
      - {eval_time: 41m, alertname: RingfenceHeapFilling, exp_alerts: []}
    promql_expr_test:
      - eval_time: 16m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceHeapFilling", alertstate="firing"})
        exp_samples:
          - {labels: '{instance="a", severity="ticket"}', value: 1}
      - eval_time: 36m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceHeapFilling", alertstate="firing"})
        exp_samples:
          - {labels: '{instance="a", severity="ticket"}', value: 1}

  - name: the disk of entities fills up
    interval: 1m
    input_series:
      - {series: 'ringfence_disk_level{instance="a"}', values: 0x9 1x9 3x9}
    alert_rule_test:
      - {eval_time: 12m, alertname: RingfenceEntityDiskFilling, exp_alerts: []}
      - {eval_time: 19m, alertname: RingfenceEntityDiskFull, exp_alerts: []}
    promql_expr_test:
      - eval_time: 16m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceEntityDiskFilling", alertstate="firing"})
        exp_samples:
          - {labels: '{instance="a", severity="ticket"}', value: 1}
      - eval_time: 21m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceEntityDiskFull", alertstate="firing"})
        exp_samples:
          - {labels: '{instance="a", severity="page"}', value: 1}

  - name: a heap is full
    interval: 1m
    input_series:
      - {series: 'ringfence_heap_level{instance="a"}', values: 0x9 1x9 2x9 3x4 4x4 0x5}
      - {series: 'ringfence_heap_level{instance="b"}', values: 0x45}
    alert_rule_test:
      - {eval_time: 29m, alertname: RingfenceHeapFull, exp_alerts: []}
      - {eval_time: 41m, alertname: RingfenceHeapFull, exp_alerts: []}
    promql_expr_test:
      - eval_time: 30m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceHeapFull", alertstate="firing"})
        exp_samples:
          - {labels: '{instance="a", severity="page"}', value: 1}
      - eval_time: 36m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceHeapFull", alertstate="firing"})
        exp_samples:
          - {labels: '{instance="a", severity="page"}', value: 1}

  - name: a replica is down, across a failover; another one only restarts
    interval: 1m
    input_series:
      - {series: 'ringfence_peer_silence_seconds{group="g", replica="r1", peer="r3"}', values: 0x9 30+60x2 stale}
      - {series: 'ringfence_peer_silence_seconds{group="g", replica="r2", peer="r3"}', values: _x13 20+60x10}
      - {series: 'ringfence_peer_silence_seconds{group="g", replica="r1", peer="r2"}', values: 0x4 30 90 0x5 stale}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceReplicaDown, exp_alerts: []}
    promql_expr_test:
      - eval_time: 16m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceReplicaDown", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", peer="r3", severity="ticket"}', value: 1}

  - name: replicas run and are not ready; a learner is no fault
    interval: 1m
    input_series:
      - {series: 'ringfence_serving{group="g", replica="r1", state="serving"}', values: 1x9 0x15}
      - {series: 'ringfence_role{group="g", replica="r2", role="amnesiac"}', values: 0x9 1x15}
      - {series: 'ringfence_role{group="g", replica="r3", role="learner"}', values: 1x25}
    alert_rule_test:
      - {eval_time: 15m, alertname: RingfenceReplicaNotReady, exp_alerts: []}
    promql_expr_test:
      - eval_time: 21m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceReplicaNotReady", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", replica="r1", severity="ticket"}', value: 1}
          - {labels: '{group="g", replica="r2", severity="ticket"}', value: 1}

  - name: a replica applies nothing; a busy and an idle one are no fault
    interval: 1m
    input_series:
      - {series: 'ringfence_commit_index{group="g", replica="r1"}', values: 10+10x30}
      - {series: 'ringfence_applied_index{group="g", replica="r1"}', values: 5+10x9 95x20}
      - {series: 'ringfence_commit_index{group="g", replica="r2"}', values: 10+10x30}
      - {series: 'ringfence_applied_index{group="g", replica="r2"}', values: 5+10x30}
      - {series: 'ringfence_commit_index{group="g", replica="r3"}', values: 7x30}
      - {series: 'ringfence_applied_index{group="g", replica="r3"}', values: 7x30}
    alert_rule_test:
      - {eval_time: 12m, alertname: RingfenceReplicaHalted, exp_alerts: []}
    promql_expr_test:
      - eval_time: 21m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceReplicaHalted", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", replica="r1", severity="ticket"}', value: 1}

  - name: a replica falls behind; a busy and a dead one are not reported here
    interval: 1m
    input_series:
      - {series: 'ringfence_last_index{group="g", replica="r1"}', values: 0+1000x30}
      - {series: 'ringfence_lag_entries{group="g", replica="r1", peer="r2"}', values: 50x9 500+500x20}
      - {series: 'ringfence_peer_silence_seconds{group="g", replica="r1", peer="r2"}', values: 0x30}
      - {series: 'ringfence_lag_entries{group="g", replica="r1", peer="r3"}', values: 50x30}
      - {series: 'ringfence_peer_silence_seconds{group="g", replica="r1", peer="r3"}', values: 0x30}
      - {series: 'ringfence_lag_entries{group="g", replica="r1", peer="r4"}', values: 0+1000x30}
      - {series: 'ringfence_peer_silence_seconds{group="g", replica="r1", peer="r4"}', values: 0+60x30}
    alert_rule_test:
      - {eval_time: 13m, alertname: RingfenceReplicaBehind, exp_alerts: []}
    promql_expr_test:
      - eval_time: 20m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceReplicaBehind", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", peer="r2", severity="ticket"}', value: 1}

  - name: a membership change does not complete
    interval: 1m
    input_series:
      - {series: 'ringfence_voters_before{group="g", replica="r1"}', values: 0 3 0x7 3x10}
    alert_rule_test:
      - {eval_time: 2m, alertname: RingfenceMembershipChangeStuck, exp_alerts: []}
      - {eval_time: 9m, alertname: RingfenceMembershipChangeStuck, exp_alerts: []}
    promql_expr_test:
      - eval_time: 16m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceMembershipChangeStuck", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="ticket"}', value: 1}

  - name: snapshots fail
    interval: 1m
    input_series:
      - {series: 'ringfence_snapshot_failing{group="g", replica="r1"}', values: 0x9 1x5}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceSnapshotFailing, exp_alerts: []}
    promql_expr_test:
      - eval_time: 11m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceSnapshotFailing", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", replica="r1", severity="ticket"}', value: 1}

  - name: a damaged segment waits for its repair; one that is repaired at once is no fault
    interval: 1m
    input_series:
      - {series: 'ringfence_segments_damaged{group="g", replica="r1"}', values: 0 1 0x7 2x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceSegmentsDamaged, exp_alerts: []}
    promql_expr_test:
      - eval_time: 16m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceSegmentsDamaged", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", replica="r1", severity="ticket"}', value: 1}

  - name: a replica takes no snapshots; a very busy one, and one that skips them, are no fault
    interval: 1m
    input_series:
      - {series: 'ringfence_log_size_bytes{group="g", replica="r1"}', values: 90x60}
      - {series: 'ringfence_log_limit_bytes{group="g", replica="r1"}', values: 100x60}
      - {series: 'ringfence_applied_index{group="g", replica="r1"}', values: 0+10000x60}
      - {series: 'ringfence_snapshot_index{group="g", replica="r1"}', values: 0x60}
      - {series: 'ringfence_log_size_bytes{group="g", replica="r2"}', values: 90x60}
      - {series: 'ringfence_log_limit_bytes{group="g", replica="r2"}', values: 100x60}
      - {series: 'ringfence_applied_index{group="g", replica="r2"}', values: 500000+900000x60}
      - {series: 'ringfence_snapshot_index{group="g", replica="r2"}', values: 0+900000x60}
      - {series: 'ringfence_log_size_bytes{group="g", replica="r3"}', values: 40x60}
      - {series: 'ringfence_log_limit_bytes{group="g", replica="r3"}', values: 100x60}
      - {series: 'ringfence_applied_index{group="g", replica="r3"}', values: 200000+10000x60}
      - {series: 'ringfence_snapshot_index{group="g", replica="r3"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 20m, alertname: RingfenceNoSnapshots, exp_alerts: []}
    promql_expr_test:
      - eval_time: 45m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoSnapshots", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", replica="r1", severity="ticket"}', value: 1}

  - name: the disk of a node fills, and that of another application
    interval: 1m
    input_series:
      - {series: 'ringfence_serving{instance="a", group="g", replica="r1", state="serving"}', values: 1x20}
      - {series: 'disk_free_bytes{instance="a"}', values: 11x9 9x10}
      - {series: 'disk_total_bytes{instance="a"}', values: 100x20}
      - {series: 'disk_free_bytes{instance="b"}', values: 1x20}
      - {series: 'disk_total_bytes{instance="b"}', values: 100x20}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceDiskFilling, exp_alerts: []}
    promql_expr_test:
      - eval_time: 16m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceDiskFilling", alertstate="firing"})
        exp_samples:
          - {labels: '{instance="a", severity="ticket"}', value: 1}

  - name: clocks are ahead, behind and unknown
    interval: 1m
    input_series:
      - {series: 'ringfence_peer_clock_difference_seconds{group="g", replica="r1", peer="r1"}', values: 1x9 3x5}
      - {series: 'ringfence_peer_clock_difference_seconds{group="g", replica="r1", peer="r2"}', values: -1x9 -3x5}
      - series: 'ringfence_peer_clock_difference_seconds{group="g", replica="r1", peer="r3"}'
        values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfenceClockWrong, exp_alerts: []}
    promql_expr_test:
      - eval_time: 11m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceClockWrong", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", peer="r1", severity="ticket"}', value: 1}
          - {labels: '{group="g", peer="r2", severity="ticket"}', value: 1}

  - name: the replicated time is ahead
    interval: 1m
    input_series:
      - {series: 'ringfence_clock_ahead_seconds{group="g", replica="r1"}', values: 0 0 60 60}
      - {series: 'ringfence_clock_ahead_seconds{group="g", replica="r2"}', values: NaN NaN NaN NaN}
    alert_rule_test:
      - {eval_time: 1m, alertname: RingfenceTimeAhead, exp_alerts: []}
    promql_expr_test:
      - eval_time: 3m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceTimeAhead", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="ticket"}', value: 1}

  - name: an outbox is blocked; the view of a lagging replica does not count
    interval: 1m
    input_series:
      - {series: 'ringfence_role{group="g", replica="r1", role="leader"}', values: 1x30}
      - {series: 'ringfence_role{group="g", replica="r2", role="leader"}', values: 0x30}
      - {series: 'ringfence_outbox_age_seconds{group="g", replica="r1", outbox="mails"}', values: 0x9 60+60x10}
      - {series: 'ringfence_outbox_age_seconds{group="g", replica="r2", outbox="mails"}', values: 400+60x20}
      - {series: 'ringfence_outbox_age_seconds{group="g", replica="r1", outbox="bills"}', values: 1x20}
    alert_rule_test:
      - {eval_time: 14m, alertname: RingfenceOutboxBlocked, exp_alerts: []}
    promql_expr_test:
      - eval_time: 16m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceOutboxBlocked", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", outbox="mails", severity="ticket"}', value: 1}

  - name: an outbox and a history hold more than 1 GiB; kept events do not count
    interval: 1m
    input_series:
      - {series: 'ringfence_outbox_size_bytes{group="g-1", replica="r1", outbox="mails"}', values: 0 2000000000x10}
      - {series: 'ringfence_outbox_size_bytes{group="g-1", replica="r1", outbox="bills"}', values: 1000000x10}
      - {series: 'ringfence_table_lag_size_bytes{group="g-1", replica="r1", table="carts"}', values: 0 2000000000x10}
      - {series: 'ringfence_kept_size_bytes{group="g-1", replica="r1", kind="cart"}', values: 9000000000x10}
    alert_rule_test:
      - {eval_time: 5m, alertname: RingfenceBacklogLarge, exp_alerts: []}
      - {eval_time: 5m, alertname: RingfenceHistoryBacklogLarge, exp_alerts: []}
    promql_expr_test:
      - eval_time: 7m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceBacklogLarge", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", outbox="mails", severity="ticket"}', value: 1}
      - eval_time: 7m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceHistoryBacklogLarge", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", table="carts", severity="ticket"}', value: 1}

  - name: an outbox has stopped
    interval: 1m
    input_series:
      - {series: 'ringfence_outbox_stopped{group="g", replica="r1", outbox="mails"}', values: 0 0 1}
    alert_rule_test:
      - {eval_time: 1m, alertname: RingfenceOutboxStopped, exp_alerts: []}
    promql_expr_test:
      - eval_time: 2m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceOutboxStopped", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", outbox="mails", severity="ticket"}', value: 1}

  - name: an outbox has dead letters, and a lagging replica still has retried ones
    interval: 1m
    input_series:
      - {series: 'ringfence_outbox_dead_letters{group="g", replica="r1", outbox="mails"}', values: 0 0 1}
      - {series: 'ringfence_outbox_dead_letters{group="g", replica="r2", outbox="mails"}', values: 3 3 3}
      - {series: 'ringfence_role{group="g", replica="r1", role="leader"}', values: 1 1 1}
      - {series: 'ringfence_role{group="g", replica="r2", role="leader"}', values: 0 0 0}
    alert_rule_test:
      - {eval_time: 1m, alertname: RingfenceDeadLetters, exp_alerts: []}
    promql_expr_test:
      - eval_time: 2m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceDeadLetters", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", outbox="mails", severity="ticket"}', value: 1}

  - name: a handler does not return
    interval: 1m
    input_series:
      - {series: 'ringfence_outbox_call_age_seconds{group="g", replica="r1", outbox="mails"}', values: 0 30 90}
    alert_rule_test:
      - {eval_time: 1m, alertname: RingfenceOutboxCallStuck, exp_alerts: []}
    promql_expr_test:
      - eval_time: 2m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceOutboxCallStuck", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", outbox="mails", severity="ticket"}', value: 1}

  - name: tables lag, fail on an idle group, or have stopped; a refill is no alert
    interval: 1m
    input_series:
      - {series: 'ringfence_table_lag_seconds{group="g-1", replica="r1", table="slow"}', values: 0+60x20}
      - {series: 'ringfence_table_failures_total{group="g-1", replica="r1", table="down"}', values: 0+60x20}
      - {series: 'ringfence_table_failures_total{group="g-1", replica="r1", table="copy"}', values: 0+2x20}
      - {series: 'ringfence_table_stopped{group="g-1", replica="r1", table="copy"}', values: 0 1x19}
      - {series: 'ringfence_table_lag_seconds{group="g-1", replica="r1", table="new"}', values: 0x20}
      - {series: 'ringfence_table_refill_compared{group="g-1", replica="r1", table="new"}', values: 0+900x20}
      - {series: 'ringfence_table_refused_rows{group="g-1", replica="r1", table="strict"}', values: 1x20}
      - {series: 'ringfence_table_refused_rows{group="g-1", replica="r1", table="new"}', values: 0x8 1 1 0x10}
    alert_rule_test:
      - {eval_time: 4m, alertname: RingfenceTableBehind, exp_alerts: []}
      - {eval_time: 0m, alertname: RingfenceTableStopped, exp_alerts: []}
      - {eval_time: 4m, alertname: RingfenceTableRefusesRows, exp_alerts: []}
    promql_expr_test:
      - eval_time: 10m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceTableBehind", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", table="slow", severity="ticket"}', value: 1}
          - {labels: '{group="g-1", table="down", severity="ticket"}', value: 1}
      - eval_time: 10m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceTableStopped", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", table="copy", severity="ticket"}', value: 1}
      - eval_time: 10m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceTableRefusesRows", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", table="strict", severity="ticket"}', value: 1}

  - name: a task does not return
    interval: 1m
    input_series:
      - {series: 'ringfence_task_overdue_seconds{group="g", replica="r1"}', values: 0 30 90}
    alert_rule_test:
      - {eval_time: 1m, alertname: RingfenceTaskOverdue, exp_alerts: []}
    promql_expr_test:
      - eval_time: 2m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceTaskOverdue", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", replica="r1", severity="ticket"}', value: 1}

  - name: timers fail, and later are overdue
    interval: 1m
    input_series:
      - {series: 'ringfence_role{group="g", replica="r1", role="leader"}', values: 1x30}
      - {series: 'ringfence_role{group="g", replica="r2", role="leader"}', values: 0x30}
      - {series: 'ringfence_timer_failures_total{group="g", replica="r1"}', values: 0x4 1x25}
      - {series: 'ringfence_timers_overdue_seconds{group="g", replica="r1"}', values: 0x19 90x10}
      - {series: 'ringfence_timers_overdue_seconds{group="g", replica="r2"}', values: 90x30}
    alert_rule_test:
      - {eval_time: 4m, alertname: RingfenceTimersLate, exp_alerts: []}
      - {eval_time: 19m, alertname: RingfenceTimersLate, exp_alerts: []}
    promql_expr_test:
      - eval_time: 5m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceTimersLate", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="ticket"}', value: 1}
      - eval_time: 20m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceTimersLate", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="ticket"}', value: 1}

  - name: partitions lack a replica
    interval: 1m
    input_series:
      - {series: 'ringfence_partitions_degraded{group="g", replica="r1"}', values: 0 2x130}
      - {series: 'ringfence_partitions_degraded{group="g", replica="r2"}', values: 0 1x130}
    alert_rule_test:
      - {eval_time: 9m, alertname: RingfencePartitionsDegraded, exp_alerts: []}
    promql_expr_test:
      - eval_time: 12m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfencePartitionsDegraded", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="ticket"}', value: 1}

  - name: moves do not end
    interval: 1m
    input_series:
      - {series: 'ringfence_partitions_moves{group="g", replica="r1"}', values: 0 2x130}
      - {series: 'ringfence_partitions_moves{group="g", replica="r2"}', values: 0 1x130}
    alert_rule_test:
      - {eval_time: 110m, alertname: RingfenceMovesStuck, exp_alerts: []}
    promql_expr_test:
      - eval_time: 125m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceMovesStuck", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="ticket"}', value: 1}

  - name: a group with partitions pages when one of them has no leader, and not for its placement
    interval: 1m
    input_series:
      - {series: 'ringfence_serving{group="g", replica="r1", state="serving"}', values: 1x4 0x9 1x9}
      - {series: 'ringfence_serving{group="g-0", replica="r1", state="serving"}', values: 1x24}
      - {series: 'ringfence_serving{group="g-1", replica="r1", state="serving"}', values: 1x19 0x4}
      - {series: 'ringfence_partitions{group="g", replica="r1"}', values: 2x24}
      - {series: 'ringfence_partitions_leaderless{group="g", replica="r1"}', values: 0x19 1x4}
    alert_rule_test:
      - {eval_time: 14m, alertname: RingfenceNoLeader, exp_alerts: []}
    promql_expr_test:
      - eval_time: 22m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceNoLeader", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="page"}', value: 1}
          - {labels: '{group="g-1", severity="page"}', value: 1}

  - name: a partition has a gap, a parked message, and a halted and a quarantined replica
    interval: 1m
    input_series:
      - {series: 'ringfence_role{group="g-1", replica="r1", role="leader"}', values: 1x20}
      - {series: 'ringfence_outbox_stopped{group="g-1", replica="r1", outbox="to.*"}', values: 0 0 1x18}
      - {series: 'ringfence_outbox_dead_letters{group="g-1", replica="r1", outbox="messages.parked"}', values: 0 0 1x18}
      - {series: 'ringfence_quarantined{group="g-1", replica="r2"}', values: 0 0 1x18}
      - {series: 'ringfence_commit_index{group="g-1", replica="r3"}', values: 5+1x20}
      - {series: 'ringfence_applied_index{group="g-1", replica="r3"}', values: 5x20}
    alert_rule_test:
      - {eval_time: 1m, alertname: RingfenceOutboxStopped, exp_alerts: []}
    promql_expr_test:
      - eval_time: 2m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceOutboxStopped", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", outbox="to.*", severity="ticket"}', value: 1}
      - eval_time: 2m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceDeadLetters", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", outbox="messages.parked", severity="ticket"}', value: 1}
      - eval_time: 2m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceReplicaDamaged", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", replica="r2", severity="page"}', value: 1}
      - eval_time: 15m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceReplicaHalted", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", replica="r3", severity="ticket"}', value: 1}

  - name: one release is activated after five hours, and another never is
    interval: 1m
    input_series:
      - {series: 'ringfence_release_pending{group="g", replica="r1"}', values: 1x300 0x100}
      - {series: 'ringfence_release_pending{group="h", replica="r1"}', values: 1x400}
      - {series: 'ringfence_release_pending{group="h", replica="r2"}', values: 0x400}
    alert_rule_test:
      - {eval_time: 5h, alertname: RingfenceReleaseWaits, exp_alerts: []}
    promql_expr_test:
      - eval_time: 370m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceReleaseWaits", alertstate="firing"})
        exp_samples:
          - {labels: '{group="h", severity="ticket"}', value: 1}

  - name: a certificate that expires soon is a ticket
    interval: 1m
    input_series:
      - {series: 'ringfence_certificate_remaining_seconds{instance="a", port="nodes"}', values: 86400x70}
      - {series: 'ringfence_certificate_remaining_seconds{instance="b", port="nodes"}', values: 8640000x70}
    alert_rule_test:
      - {eval_time: 55m, alertname: RingfenceCertificateExpires, exp_alerts: []}
    promql_expr_test:
      - eval_time: 65m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceCertificateExpires", alertstate="firing"})
        exp_samples:
          - {labels: '{instance="a", port="nodes", severity="ticket"}', value: 1}

  - name: a rollback holds messages, which is not a blocked outbox
    interval: 1m
    input_series:
      - {series: 'ringfence_release_rolled_back{group="g", replica="r1"}', values: 1x20}
      - {series: 'ringfence_release_rolled_back{group="h", replica="r1"}', values: 0x20}
      - {series: 'ringfence_role{group="g-1", replica="r1", role="leader"}', values: 1x20}
      - {series: 'ringfence_outbox_age_seconds{group="g-1", replica="r1", outbox="messages.held"}', values: 0+60x20}
    alert_rule_test:
      - {eval_time: 5m, alertname: RingfenceMessagesHeld, exp_alerts: []}
      - {eval_time: 10m, alertname: RingfenceRolledBack, exp_alerts: []}
      - {eval_time: 20m, alertname: RingfenceOutboxBlocked, exp_alerts: []}
    promql_expr_test:
      - eval_time: 8m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceMessagesHeld", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g-1", severity="ticket"}', value: 1}
      - eval_time: 20m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="RingfenceRolledBack", alertstate="firing"})
        exp_samples:
          - {labels: '{group="g", severity="ticket"}', value: 1}
