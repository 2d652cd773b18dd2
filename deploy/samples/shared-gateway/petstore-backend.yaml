# The backend of both APIs.
apiVersion: wso2.com/v1alpha1
kind: TargetEndpoint
metadata:
  name: petstore-backend
spec:
  applicationProtocol: http
  ports:
    - {name: main, port: 80, targetPort: 8080}
  deploy:
    name: petstore
    dockerImage: 172.30.0.1:5000/samples:latest
    requestCPU: 10m
    reqMemory: 16Mi
    cpuLimit: 200m
    memoryLimit: 64Mi
