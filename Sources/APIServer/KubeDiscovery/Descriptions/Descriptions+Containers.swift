extension Descriptions {
  /// The fields of containers, with their variables, hooks and probes.
  static let containers = """
    core Container EphemeralContainer:
      args: Replaces the image's CMD. $(NAME) stands for a variable from env or envFrom.
      command: Replaces the image's ENTRYPOINT and drops its CMD. No shell is involved, but $(NAME) stands for
        a variable.
      env: Environment variables, which are read when the container starts. They win over those of envFrom.
      envFrom: ConfigMaps and Secrets whose entries all become variables. Later ones win.
      image: What to run, such as registry.example.com/web:1.2, or a name with a digest.
      imagePullPolicy: When the registry is asked. The default is Always for the tag latest or an image with
        neither tag nor digest, and otherwise IfNotPresent.
      name: Identifies the container within the pod, as for `kubectl logs -c`.
      securityContext: The container's user, privileges and confinement. It wins over the pod's.
      stdin: Keeps standard input open for `kubectl attach`.
      stdinOnce: Closes standard input when the first attached client leaves.
      terminationMessagePath: A file whose text the status shows once the container has exited. The default is
        /dev/termination-log.
      terminationMessagePolicy: FallbackToLogsOnError shows the end of the log if a failed container left no
        message. File, the default, does not.
      tty: Gives the container a terminal. Use it with stdin.
      volumeDevices: Claims with the volumeMode Block, and where each appears as a device.
      volumeMounts: Which of the pod's volumes the container sees, and where.
      workingDir: The directory in which the process starts, in place of the image's.
    core EphemeralContainer:
      targetContainerName: The container whose processes this one can see.
    core Container:
      lifecycle: Hooks that run after the start and before the stop.
      livenessProbe: A check whose repeated failure stops the container. The restart policy then applies.
      ports: Names ports for Services and probes, or publishes them on the node. Unlisted ports are reachable
        too.
      readinessProbe: A check whose repeated failure takes the pod out of its Services until it passes again.
        Nothing is restarted.
      resizePolicy: Whether a change of CPU or memory restarts the running container.
      resources: What is reserved for the container, and what it may use at most.
      restartPolicy: Overrides the pod's policy. Always makes an init container a sidecar, which runs until
        the main containers have ended.
      restartPolicyRules: Exceptions to this container's restartPolicy, by exit code. The first match decides.
      startupProbe: Holds back the other probes until it has passed once. Its repeated failure stops the
        container.
    core ContainerPort:
      containerPort: Where the program listens.
      hostIP: Limits hostPort to this address of the node.
      hostPort: A port of the node that leads here. Only one pod on each node can have it.
      name: Lets a Service's targetPort or a probe refer to the port. It has at most 15 characters.
    core ContainerPort ServicePort:
      protocol: The transport protocol, by default TCP.
    core ContainerResizePolicy:
      resourceName: Either cpu or memory.
      restartPolicy: NotRequired, the default, resizes in place. RestartContainer starts the container again.
    core ContainerRestartRule:
      action: Restart starts this container again, and RestartAllContainers the whole pod in place.
      exitCodes: The exits to which the rule applies.
    core ContainerRestartRuleOnExitCodes:
      operator: In or NotIn, for the comparison with values.
      values: Exit codes.
    core ResourceRequirements:
      claims: Which of the pod's resourceClaims give this container their devices.
      limits: The most that may be used. Beyond it, cpu is throttled, memory gets processes killed, and
        ephemeral-storage gets the pod evicted.
      requests: What the scheduler reserves on the node, such as 250m of cpu and 64Mi of memory. A container's
        missing request equals its limit.
    core EnvVar:
      name: What the variable is called.
      value: Its text. $(NAME) stands for an earlier variable, and $$ for a dollar sign.
      valueFrom: Takes the text from one other place, instead of value.
    core EnvVarSource:
      configMapKeyRef: One entry of a ConfigMap.
      fileKeyRef: One variable from a file that an init container has written to an emptyDir.
      secretKeyRef: One entry of a Secret.
    core EnvVarSource DownwardAPIVolumeFile:
      fieldRef: A fact about the pod itself, such as its name.
      resourceFieldRef: A container's request or limit.
    core EnvFromSource:
      configMapRef: Takes all entries of a ConfigMap.
      prefix: Goes before each key to form the variable's name.
      secretRef: Takes all entries of a Secret.
    core ConfigMapKeySelector ConfigMapEnvSource ConfigMapVolumeSource ConfigMapProjection:
      name: The ConfigMap, which must share the pod's namespace.
      optional: Starts the container without what is missing, instead of waiting for it.
    core SecretKeySelector SecretEnvSource SecretProjection:
      name: The Secret, which must share the pod's namespace.
    core SecretKeySelector SecretEnvSource SecretProjection SecretVolumeSource FileKeySelector:
      optional: Starts the container without what is missing, instead of waiting for it.
    core ConfigMapKeySelector SecretKeySelector FileKeySelector KeyToPath:
      key: The entry to read.
    core FileKeySelector:
      path: The file, from the top of the volume.
      volumeName: The emptyDir that has the file.
    core ObjectFieldSelector:
      apiVersion: Always v1.
      fieldPath: For example metadata.name or metadata.labels['app']. A variable can also have spec.nodeName
        or status.podIP.
    core ResourceFieldSelector:
      containerName: Whose amount is meant. A variable defaults to its own container, and a volume must name
        one.
      divisor: The unit, such as 1m or 1Mi, to which the amount is rounded up. The default is 1.
      resource: For example limits.memory or requests.cpu.
    core Lifecycle:
      postStart: Runs beside the program as soon as that has started. If it fails, the container is stopped.
      preStop: Runs before the stop signal, and uses up part of the grace period. It does not run if the
        program exits by itself.
      stopSignal: Tern stores it, but sends the image's stop signal, or SIGTERM.
    core LifecycleHandler Probe:
      exec: Runs a program in the container, which must exit with 0.
    core LifecycleHandler:
      httpGet: Sends a GET request, and waits for the response.
      sleep: Only waits, for example until new connections have stopped arriving.
      tcpSocket: Does not work in a hook.
    core SleepAction:
      seconds: How long to wait, at most the pod's grace period.
    core Probe:
      failureThreshold: How many attempts in a row must fail before the kubelet acts. The default is 3.
      grpc: Calls gRPC's standard health service, which must report SERVING.
      httpGet: Sends a GET request, which must get a status from 200 to 399.
      initialDelaySeconds: The least time from the container's start to the first attempt. The default is 0.
      periodSeconds: The time between attempts. The default is 10.
      successThreshold: How many attempts in a row must pass after a failure. Only a readiness probe can have
        more than 1.
      tcpSocket: Passes if a TCP connection can be opened.
      terminationGracePeriodSeconds: Replaces the pod's grace period when this probe stops the container.
      timeoutSeconds: An attempt that takes longer has failed. The default is 1.
    core ExecAction:
      command: The program and its arguments. For pipes and the like, begin with sh and -c.
    core HTTPGetAction TCPSocketAction:
      host: Where the kubelet connects, in place of the pod's address.
      port: A number, or a name from the container's ports.
    core HTTPGetAction:
      httpHeaders: Further headers, such as Host.
      path: What to request, such as /healthz.
      scheme: The default is HTTP. With HTTPS, the certificate is not verified.
    core HTTPHeader:
      name: The header, such as Accept.
      value: Its text.
    core GRPCAction:
      port: A number. Names do not work here.
      service: The service to ask about. Without it, the question is about the whole server.
    """
}
