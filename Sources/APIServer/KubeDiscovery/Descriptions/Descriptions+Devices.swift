extension Descriptions {
  /// The fields of ResourceClaims, and those by which pods use them.
  static let devices = """
    core PodResourceClaim:
      name: What containers call this claim under resources.claims.
      resourceClaimName: An existing ResourceClaim of this namespace, which other pods may share. It excludes
        resourceClaimTemplateName.
      resourceClaimTemplateName: A ResourceClaimTemplate, from which the pod gets a claim that ends with it.
        It excludes resourceClaimName.
    core ResourceClaim:
      name: One of the pod's resourceClaims.
      request: Takes only the devices of this request, and not all of the claim.
    resource ResourceClaimTemplateSpec:
      metadata: The labels and annotations that each claim gets.
      spec: What each claim asks for.
    resource ResourceClaimSpec:
      devices: The devices that are wanted, and their settings. It cannot be changed.
    resource DeviceClaim:
      config: Settings for the drivers. They do not affect which devices are chosen.
      constraints: How the chosen devices must relate to each other.
      requests: What is needed. Either all requests are allocated, or none.
    resource DeviceRequest:
      exactly: Asks for devices of one class. It excludes firstAvailable.
      firstAvailable: Alternatives, the most wanted first. It excludes exactly.
      name: What containers, constraints and config call this request.
    resource DeviceSubRequest:
      name: Identifies the alternative, as REQUEST/NAME.
    resource ExactDeviceRequest DeviceSubRequest:
      allocationMode: ExactCount, the default, takes count devices. All takes every matching one that the node
        reaches.
      capacity: How much of each device's capacity is needed. Tern's scheduler leaves a pod with such a
        request pending.
      count: How many devices ExactCount takes. The default is 1.
      deviceClassName: The DeviceClass to choose from.
      selectors: Tests that a device must all pass, beyond those of its class.
      tolerations: The taints in spite of which a device may be chosen.
    resource ExactDeviceRequest:
      adminAccess: Reaches devices even while others use them, as for monitoring. The namespace needs the
        label resource.kubernetes.io/admin-access=true.
    resource DeviceSelector:
      cel: A test that is written in CEL.
    resource CELDeviceSelector:
      expression: Yields true for a suitable device. It can read device.driver, device.attributes and
        device.capacity.
    resource DeviceConstraint:
      distinctAttribute: An attribute, as DOMAIN/NAME, in which no two of the devices may agree.
      matchAttribute: An attribute, as DOMAIN/NAME, in which the devices have to agree.
    resource DeviceConstraint DeviceClaimConfiguration:
      requests: Limits this entry to the named requests. Without it, all are meant.
    resource DeviceClaimConfiguration:
      opaque: Settings in one driver's own format.
    resource OpaqueDeviceConfiguration:
      driver: The driver that reads the parameters.
      parameters: A JSON object that only the driver interprets.
    resource CapacityRequirements:
      requests: The amounts, under the names by which the driver publishes its capacities.
    resource DeviceToleration:
      effect: Tolerates only taints with this effect. Without it, any effect is tolerated.
      key: The taint's key. Leave it out, with Exists, to tolerate every key.
      operator: Equal, the default, compares the taint's value. Exists takes any value.
      tolerationSeconds: How long the pods of the claim may stay after a NoExecute taint was added.
      value: What Equal compares with.
    """
}
