internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Copies the Endpoints that users write for a Service without a selector into EndpointSlices, which is all that
/// proxies read.
struct EndpointSliceMirroringController: Reconciler {
  private static let manager = "endpointslicemirroring-controller.k8s.io"
  private static let slices = CacheIndex<EndpointSlice>("mirrored-endpointslices-by-service") { slice in
    slice.service(managedBy: manager).map { [$0.description] } ?? []
  }

  let name = "endpointslice-mirroring-controller"
  let serviceAccount = "endpointslicemirroring-controller"
  let eventSource = "endpoint-slice-mirroring-controller"
  let queueName = "endpoint_slice_mirroring"
  let maxEndpointsPerSubset: Int

  func register(_ watches: inout Watches) {
    watches.reconcile(Endpoints.self)
    watches.reconcile(Service.self)
    watches.watch(EndpointSlice.self) { old, new, _ in
      [old, new].compactMap { $0?.service(managedBy: Self.manager) }
    }
    watches.index(Self.slices)
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    let stored = context.cache.list(Self.slices, key.description)
    guard context.cache.get(Service.self, key)?.spec.selector.isEmpty == true,
      let endpoints = context.cache.get(Endpoints.self, key),
      endpoints.labels[NetworkLabel.skipMirror] != "true",
      endpoints.annotations[NetworkAnnotation.leader] == nil
    else {
      if !stored.isEmpty { plan.send(all: stored.map { .delete($0) }) }
      return plan
    }
    let mirrored = MirroredEndpoints(endpoints, limitPerSubset: maxEndpointsPerSubset)
    var packing = SlicePacking(mirrored.groups, into: stored, capacity: maxEndpointsPerSubset)
    packing.reuseObsoleteSlices()

    var (labels, annotations) = (endpoints.labels, endpoints.annotations)
    labels[NetworkLabel.serviceName] = key.name
    labels[NetworkLabel.sliceManagedBy] = Self.manager
    annotations[NetworkAnnotation.triggerTime] = nil
    annotations[NetworkAnnotation.lastApplied] = nil
    let writes = SliceWrites(packing, owner: endpoints) { slice in
      slice.labels == labels && slice.annotations == annotations && slice.isOwned(by: endpoints.uid)
    } decorate: { slice in
      slice.metadata.labels = labels
      slice.metadata.annotations = annotations
    }
    writes.send(in: &plan)
    reportSkippedAddresses(mirrored, of: endpoints, in: &plan)
    return plan
  }

  private func reportSkippedAddresses(
    _ mirrored: MirroredEndpoints, of endpoints: Endpoints, in plan: inout Plan
  ) {
    if mirrored.invalidCount > 0 {
      plan.event(
        endpoints, .warning, reason: "InvalidIPAddress",
        message: "Skipped \(mirrored.invalidCount) invalid IP addresses when mirroring to EndpointSlices")
    }
    if mirrored.excessCount > 0 {
      plan.event(
        endpoints, .warning, reason: "TooManyAddressesToMirror",
        message:
          "A max of \(maxEndpointsPerSubset) addresses can be mirrored to EndpointSlices per Endpoints "
          + "subset. \(mirrored.excessCount + mirrored.invalidCount) addresses were skipped")
    }
  }
}
