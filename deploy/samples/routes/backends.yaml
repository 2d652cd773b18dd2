apiVersion: wso2.com/v1alpha1
kind: TargetEndpoint
metadata:
  name: catalog
spec:
  applicationProtocol: http
  ports:
    - {name: main, port: 80, targetPort: 8080}
  deploy:
    dockerImage: 172.30.0.1:5000/products:latest
    requestCPU: 10m
    reqMemory: 16Mi
    cpuLimit: 200m
    memoryLimit: 64Mi
---
apiVersion: wso2.com/v1alpha1
kind: TargetEndpoint
metadata:
  name: stock
spec:
  applicationProtocol: http
  ports:
    - {name: main, port: 80, targetPort: 8080}
  deploy:
    dockerImage: 172.30.0.1:5000/samples:latest
    requestCPU: 10m
    reqMemory: 16Mi
    cpuLimit: 200m
    memoryLimit: 64Mi
