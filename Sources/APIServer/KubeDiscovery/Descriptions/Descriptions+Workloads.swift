extension Descriptions {
  /// The fields of the kinds that create, scale and protect pods.
  static let workloads = """
    apps DeploymentSpec ReplicaSetSpec StatefulSetSpec DaemonSetSpec:
      minReadySeconds: How long a new pod must stay ready before it counts as available. The default is 0.
      selector: Which pods belong to this workload. It has to match the template's labels, and cannot be
        changed.
    apps DeploymentSpec ReplicaSetSpec StatefulSetSpec:
      replicas: How many pods to run, by default 1. Leave it out of the manifest if an autoscaler sets it.
    apps DeploymentSpec StatefulSetSpec DaemonSetSpec:
      revisionHistoryLimit: How many earlier revisions are kept for `kubectl rollout undo`. The default is 10.
      template: The blueprint of the pods. Any change to it makes a new revision.
    apps DeploymentSpec:
      paused: Holds back rollouts, so that several edits go out as one. Scaling still works.
      progressDeadlineSeconds: How long a rollout may stall before the condition Progressing turns False, by
        default 600. Nothing is rolled back.
      strategy: How old pods give way to those of a new template.
    apps DeploymentStrategy:
      type: RollingUpdate, the default, swaps a few pods at a time. Recreate stops all old pods first.
    apps DeploymentStrategy StatefulSetUpdateStrategy DaemonSetUpdateStrategy:
      rollingUpdate: Tunes a rollout of the type RollingUpdate.
    apps RollingUpdateDeployment:
      maxSurge: How many pods a rollout may add beyond replicas: a count, or a percentage that is rounded up.
        The default is 25%.
      maxUnavailable: How far a rollout may take the available pods below replicas: a count, or a percentage
        that is rounded down. The default is 25%.
    apps ReplicaSetSpec:
      template: The blueprint of new pods. Changing it leaves the existing ones alone.
    apps StatefulSetSpec DaemonSetSpec:
      updateStrategy: How old pods give way to those of a new template.
    apps StatefulSetUpdateStrategy DaemonSetUpdateStrategy:
      type: RollingUpdate, the default, replaces outdated pods by itself. OnDelete waits for you to delete
        each.
    apps StatefulSetSpec:
      ordinals: How the pods are numbered.
      persistentVolumeClaimRetentionPolicy: Whether the claims from volumeClaimTemplates outlive their pods.
        By default they do.
      podManagementPolicy: OrderedReady, the default, scales one pod at a time and waits for each. Parallel
        does not wait.
      serviceName: The headless Service under which each pod gets the DNS name POD.SERVICE. You create that
        Service yourself.
      volumeClaimTemplates: Each pod gets its own claim from each entry, named ENTRY-POD. Containers mount it
        by the entry's name.
    apps StatefulSetOrdinals:
      start: The first pod's number. The default is 0.
    apps StatefulSetPersistentVolumeClaimRetentionPolicy:
      whenDeleted: Delete removes the claims along with the StatefulSet. Retain, the default, keeps them.
      whenScaled: Delete removes the claims of pods that are scaled away. Retain, the default, keeps them.
    apps RollingUpdateStatefulSetStrategy:
      maxUnavailable: How many pods a rollout may have down at once, by default 1. It needs the controller
        manager's gate MaxUnavailableStatefulSet.
      partition: This many pods, from the lowest number on, keep the old revision. Lower it to continue a
        staged rollout.
    apps RollingUpdateDaemonSet:
      maxSurge: On how many nodes at once the new pod may start beside the old: a count or a percentage, by
        default 0. It needs a maxUnavailable of 0.
      maxUnavailable: How many nodes a rollout may leave without an available pod: a count or a percentage, by
        default 1.
    core ReplicationControllerSpec:
      minReadySeconds: How long a new pod must stay ready before it counts as available. The default is 0.
      replicas: How many pods to run. The default is 1.
      selector: The labels that mark its pods, by default those of the template.
      template: The blueprint of new pods. Changing it leaves the existing ones alone.
    core PodTemplateSpec:
      metadata: The labels and annotations that each pod gets.
      spec: What each pod runs, and where.
    batch JobSpec:
      activeDeadlineSeconds: How long the Job may run, with all retries, before it fails and its pods are
        stopped.
      backoffLimit: How many failures are retried before the Job gives up. The default is 6, or no limit with
        backoffLimitPerIndex.
      backoffLimitPerIndex: How many failures are retried for each index. The other indexes go on when one
        gives up.
      completionMode: With NonIndexed, the default, any success counts. Indexed numbers the pods in
        JOB_COMPLETION_INDEX, and needs a success for each number.
      completions: How many pods must succeed. Without it, no more pods start after the first success.
      managedBy: Hands the Job to another controller. The built-in one acts only on
        kubernetes.io/job-controller or no value.
      manualSelector: Lets you write the selector yourself. One that overlaps another Job's mixes up their
        pods.
      maxFailedIndexes: The whole Job stops once more indexes than this have given up. It needs
        backoffLimitPerIndex.
      parallelism: How many pods may run at once. The default is 1.
      podFailurePolicy: Treats failures differently by exit code or pod condition. It needs the restartPolicy
        Never.
      podReplacementPolicy: TerminatingOrFailed starts a successor while the deleted pod still stops. Failed
        waits for its end.
      selector: Which pods belong to the Job. The server fills it in unless manualSelector is true.
      successPolicy: Lets an Indexed Job succeed before all of its indexes have.
      suspend: Deletes the running pods and starts none. Resuming begins activeDeadlineSeconds anew.
      template: The blueprint of the pods, whose restartPolicy must be Never or OnFailure.
      ttlSecondsAfterFinished: Deletes the Job and its pods this long after it has succeeded or failed.
        Without it, they stay.
    batch PodFailurePolicy:
      rules: The first rule that matches a failed pod decides. Without a match, the failure is counted.
    batch PodFailurePolicyRule:
      action: FailJob ends the Job, and FailIndex the pod's index. Ignore retries for free, and Count uses up
        a retry.
      onExitCodes: Matches by how the containers exited.
      onPodConditions: Matches a pod that has any of these conditions.
    batch PodFailurePolicyOnExitCodesRequirement:
      containerName: Looks only at this container, and not at all of them.
      operator: In or NotIn, for the comparison with values.
      values: Exit codes, in rising order. Containers that exit with 0 never match.
    batch PodFailurePolicyOnPodConditionsPattern:
      status: The status that the condition must have, by default True.
      type: The condition, such as DisruptionTarget.
    batch SuccessPolicy:
      rules: As soon as one holds, the Job succeeds and its remaining pods are stopped.
    batch SuccessPolicyRule:
      succeededCount: How many indexes must succeed, out of succeededIndexes if that is given.
      succeededIndexes: Which indexes must succeed, as in 0,4-7.
    batch CronJobSpec:
      concurrencyPolicy: What happens while the last Job still runs. Allow, the default, starts another.
        Forbid does not, and Replace deletes the old one first.
      failedJobsHistoryLimit: How many failed Jobs are kept. The default is 1.
      jobTemplate: The blueprint of each Job.
      schedule: Minute, hour, day, month and weekday as in a crontab, such as "30 2 * * *", or a shorthand
        such as @hourly.
      startingDeadlineSeconds: A run is skipped if it would begin more than this late.
      successfulJobsHistoryLimit: How many completed Jobs are kept. The default is 3.
      suspend: Creates no further Jobs. Those that run go on.
      timeZone: The IANA zone in which the schedule is read, such as Europe/Berlin. The default is UTC.
    batch JobTemplateSpec:
      metadata: The labels and annotations that each Job gets.
      spec: What each Job runs, and how it retries.
    policy PodDisruptionBudgetSpec:
      maxUnavailable: How many of the pods may be down after an eviction: a count or a percentage. It excludes
        minAvailable.
      minAvailable: How many of the pods must remain ready after an eviction: a count or a percentage. It
        excludes maxUnavailable.
      selector: The protected pods. With {} that is the whole namespace.
      unhealthyPodEvictionPolicy: When a running but unready pod can be evicted: with IfHealthyBudget, the
        default, only while the budget is met, and with AlwaysAllow at any time.
    autoscaling HorizontalPodAutoscalerSpec:
      behavior: Limits how fast the replicas rise and fall.
      maxReplicas: It never scales above this.
      metrics: Each proposes a replica count, and the highest wins. The default aims at 80% of the requested
        CPU.
      minReplicas: It never scales below this. The default is 1.
      scaleTargetRef: The workload to scale, in this namespace.
      targetCPUUtilizationPercentage: The mean CPU use to aim at, in percent of what the pods request.
    """
}
