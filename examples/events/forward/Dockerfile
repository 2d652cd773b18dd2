FROM python:3.15-slim
COPY requirements.txt forward.py /
RUN pip install --no-cache-dir -r /requirements.txt
USER 10001
CMD ["python3", "/forward.py"]
